# Alerts for clusters of Regent, and of Patroni as far as its metrics go. In prometheus.yml: rule_files: [alerts.yml]
# `manual` names the part of the manual, in /usr/share/doc/regent, that helps. Put limits of your own where a comment says so.

groups:
  - name: regent
    rules:
      - alert: RegentNoLeader
        expr: max by (scope) (patroni_primary + patroni_standby_leader) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Nobody leads {{ $labels.scope }}: it accepts no writes"
          description: "`regentctl explain` on any member says who refused to take over, and why."
          manual: monitoring.md#regentnoleader

      - alert: RegentWritesBlocked
        # A leader that reports no cause overrules members that have only lost contact with it.
        expr: >-
          max by (scope, cause) (regent_writes_blocked) == 1
          unless on (scope) (regent_leader == 1 unless on (scope, name) regent_writes_blocked == 1)
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "Clients of {{ $labels.scope }} cannot commit: {{ $labels.cause }}"
          description: "`regentctl list` names the member, the cause and the next step."
          manual: monitoring.md#regentwritesblocked

      - alert: RegentTwoLeaders
        expr: sum by (scope) (patroni_primary + patroni_standby_leader) > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} members of {{ $labels.scope }} say that they lead"
          description: "`regentctl list` says who has the lease. Stop the applications that write to another one."
          manual: monitoring.md#regenttwoleaders

      - alert: RegentMemberSilent
        expr: up{job=~"regent|patroni"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The agent at {{ $labels.instance }} does not answer"
          description: "On its host: systemctl status regent, journalctl -u regent. Without an agent a server is not part of the cluster."
          manual: monitoring.md#regentmembersilent

      - alert: RegentServerDown
        expr: patroni_postgres_running == 0 unless on (scope, name) regent_work_info
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "PostgreSQL does not run on {{ $labels.name }} of {{ $labels.scope }}"
          description: "`regentctl list` says what is wrong with it."
          manual: monitoring.md#regentserverdown

      - alert: RegentStandbyStuck
        expr: regent_stuck == 1 or (patroni_replica == 1 and patroni_postgres_running == 1 unless patroni_postgres_streaming == 1 unless patroni_postgres_in_archive_recovery == 1)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.name }} of {{ $labels.scope }} does not follow its leader"
          description: "`regentctl list` says why. It does not get on by itself, and cannot take over."
          manual: monitoring.md#regentstandbystuck

      - alert: RegentStandbyLags
        # 1 GB
        expr: max by (scope) (patroni_xlog_location) - on (scope) group_right () (patroni_xlog_received_location and patroni_replica == 1) > 1e9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.name }} of {{ $labels.scope }} is {{ $value | humanize1024 }}B behind its leader"
          description: "Beyond maximum_lag_on_failover it does not take over. Look at its network and its disk."
          manual: monitoring.md#regentstandbylags

      - alert: RegentCommitsWait
        expr: regent_waiting_commits > 0 and time() - regent_waiting_commits_since > 10
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Clients of {{ $labels.scope }} wait for a synchronous standby"
          description: "`regentctl list` says for which one. Bring it back, or do without it: regentctl edit-config -s synchronous_mode=false"
          manual: monitoring.md#regentcommitswait

      - alert: RegentConnectionsExhausted
        expr: regent_connections >= regent_connections_limit
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.name }} of {{ $labels.scope }} refuses new connections: {{ $value }} slots of max_connections are in use"
          description: "Open sessions still work. Find them in pg_stat_activity, and end idle ones or shrink the applications' pools."
          manual: monitoring.md#regentconnectionsexhausted

      - alert: RegentSlotKeepsLog
        # 20 GB; less than the free space of the disk
        expr: regent_slot_retained_bytes > 20e9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The replication slot {{ $labels.slot }} keeps {{ $value | humanize1024 }}B of log on {{ $labels.name }} of {{ $labels.scope }}"
          description: "The disk fills up until its consumer reads again. Without a consumer drop the slot: pg_drop_replication_slot"
          manual: monitoring.md#regentslotkeepslog

      - alert: RegentDiskSpaceLow
        # under 5 % of the bytes or inodes free, or under 25 % and full within 4 hours
        expr: >-
          regent_volume_free_bytes / regent_volume_size_bytes < 0.05
          or (regent_volume_free_bytes / regent_volume_size_bytes < 0.25 and regent_volume_full_in_seconds < 4 * 3600)
          or regent_volume_free_inodes / regent_volume_inodes < 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.volume }} volume of {{ $labels.name }} of {{ $labels.scope }} has {{ $value | humanizePercentage }} free"
          description: "Free or add space or inodes. `regentctl doctor` shows which is short, the time until it is full, and what retains WAL."
          manual: monitoring.md#regentdiskspacelow

      - alert: RegentArchiveFails
        expr: regent_archive_failing == 1
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "The log of {{ $labels.name }} of {{ $labels.scope }} is not archived"
          description: "It is kept, and fills the disk; what is written now cannot be restored. PostgreSQL's log has the words of archive_command."
          manual: monitoring.md#regentarchivefails

      - alert: RegentRestoreImpossible
        expr: max by (scope) (regent_backup_restore_impossible) == 1
        for: 30m
        labels: {severity: critical}
        annotations:
          summary: "A restore of {{ $labels.scope }} to the present would not find what it needs"
          description: "There is no backup of its present history, or the archive has a gap after the newest. `regentctl list -e` says which."
          manual: monitoring.md#regentrestoreimpossible

      - alert: RegentBackupsBehind
        expr: max by (scope) (regent_backup_too_old + regent_backup_failing) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The newest backup of {{ $labels.scope }} is too old, or its tool fails"
          description: "`regentctl list -e` has the age and the words of the tool."
          manual: monitoring.md#regentbackupsbehind

      - alert: RegentPaused
        expr: max by (scope) (patroni_is_paused) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.scope }} is paused: nobody takes over when its leader fails"
          description: "Whoever has finished types `regentctl resume`."
          manual: monitoring.md#regentpaused

      - alert: RegentStoreSilent
        expr: time() - patroni_dcs_last_seen > 60
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.name }} of {{ $labels.scope }} has not reached the DCS for {{ $value | humanizeDuration }}"
          description: "Look at the servers of the DCS, and at the network between."
          manual: monitoring.md#regentstoresilent

      - alert: RegentVoterMissing
        expr: max by (scope, voter) (regent_dcs_voter_up) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Voter {{ $labels.voter }} of the embedded DCS of {{ $labels.scope }} is unreachable"
          description: "The next loss may stop the DCS. Start the voter. If {{ $labels.voter }} is gone for good: `regentctl raft remove HOST:PORT`."
          manual: monitoring.md#regentvotermissing

      - alert: RegentPgBouncerProblem
        expr: regent_pgbouncer_problem == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A PgBouncer of {{ $labels.name }} of {{ $labels.scope }} is unreachable, paused or not connected to the primary"
          description: "Its clients may be unable to commit. `regentctl list` names the PgBouncer and the cause."
          manual: monitoring.md#regentpgbouncerproblem

      - alert: RegentVipProblem
        expr: regent_vip_problem == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.name }} of {{ $labels.scope }} cannot add or remove a virtual IP"
          description: "Clients of that address may reach no server, or the wrong one. `regentctl list` names the address and the cause."
          manual: monitoring.md#regentvipproblem

      - alert: RegentFailsafe
        expr: max by (scope) (patroni_failsafe_mode_is_active) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.scope }} runs without its DCS, as long as every member agrees"
          description: "The loss of any member ends that, and nobody can write. Bring the DCS back."
          manual: monitoring.md#regentfailsafe

      - alert: RegentFailover
        expr: increase(regent_takeovers_total{reason!="switchover"}[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.name }} leads {{ $labels.scope }} now, because the former leader was lost"
          description: "`regentctl explain` says what had happened to it, and `regentctl list` whether it is back."
          manual: monitoring.md#regentfailover

      - alert: RegentWatchdogMissing
        expr: regent_watchdog_missing == 1
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "No watchdog resets {{ $labels.name }} of {{ $labels.scope }} if it hangs while it leads"
          description: "Give the agent a device, or say that you want none: watchdog.mode: off"
          manual: monitoring.md#regentwatchdogmissing

      - alert: RegentCertificateEnds
        expr: (regent_certificate_end_time_seconds > 0) - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The certificate of the REST API of {{ $labels.name }} of {{ $labels.scope }} ends in {{ $value | humanizeDuration }}"
          description: "After that members do not agree on a new leader. A new file is read by itself."
          manual: monitoring.md#regentcertificateends

      - alert: RegentAgentRestarts
        expr: changes(process_start_time_seconds{scope!=""}[30m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "The agent of {{ $labels.name }} of {{ $labels.scope }} has started {{ $value }} times within half an hour"
          description: "On its host journalctl -u regent has its last words."
          manual: monitoring.md#regentagentrestarts
