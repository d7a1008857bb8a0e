#!/usr/bin/env bash
# The supervisor of one PostgreSQL server (docs/fencing.md): stops it unless the agent reports a renewal of the leader lease in time.
#
#   supervisor.sh REVISION DATA_DIRECTORY PROGRAM FIFO
#
# REVISION identifies this text in the process list: an agent replaces a supervisor of another revision.
# The agent writes one command per line to the fifo:
#   agent PID START            identifies the agent; the supervisor exits when that process is gone and no deadline is set
#   arm DEADLINE PID START     stop this postmaster (or the process about to become it) when /proc/uptime, in hundredths of a second,
#                              reaches the deadline; 0 0 means any server on the data directory. Optional further arguments are a
#                              network interface and the leader's virtual IPs, which are removed at the same deadline
#   address DEADLINE IF IP     remove this virtual IP at the deadline, even if there is no server to stop; deadline 0 cancels
#   grace HUNDREDTHS           the time between SIGQUIT and SIGKILL
#   hold PID START FD          keep this pipe of the postmaster open, so that its children do not learn of its death
#   disarm                     cancel the deadline set by arm, and close that pipe
#   exit                       exit without stopping PostgreSQL
#
# START is the 22nd field of /proc/PID/stat; with the pid it is unique. Nothing here starts a process or reads a disk before the
# server is stopped, so that neither a full process table nor a hanging disk can block fencing.

if [[ $# -ne 4 ]]; then
    echo "usage: $0 REVISION DATA_DIRECTORY PROGRAM FIFO" >&2
    exit 2
fi

data=$2 program=$3 fifo=$4
deadline=0 postmaster=0 started=0 agent=0 agent_started=0 partial_line='' grace=30
declare -A server_pids=() address_ends=()
addresses=()

# Sets now: hundredths of seconds since the machine started, suspended time included.
read_clock() {
    local up rest
    read -r up rest </proc/uptime
    now=$((10#${up/./}))
}

# read_stat PID: sets state, comm, parent and start; fails if the process does not exist or is a zombie.
read_stat() {
    local line='' fields
    { IFS= read -r -d '' line <"/proc/$1/stat"; } 2>/dev/null
    [[ $line ]] || return 1
    comm=${line#*\(} comm=${comm%\)*}
    fields=(${line##*\) })
    state=${fields[0]} parent=${fields[1]} start=${fields[19]}
    [[ $state != [ZXx] ]]
}

is_alive() { read_stat "$1" && [[ $start == "$2" ]]; }

# Matches by program name and working directory, the only way to identify the children of a dead postmaster.
# The names are those of LinuxServerProcess: the program may be a wrapper, or another unit may have started the server.
runs_in_data_dir() { [[ ($comm == "$program" || $comm == postgres || $comm == postmaster) && /proc/$1/cwd -ef $data ]]; }

# Every child of a postmaster has this prefix in its process title.
is_backend() {
    local title=''
    { IFS= read -r -d '' title <"/proc/$1/cmdline"; } 2>/dev/null
    [[ $title == 'postgres: '* ]]
}

# Whether the parent found by read_stat is a running postmaster on the same data directory. Called only when the fenced postmaster is
# dead; a new one may have reused its pid.
has_another_postmaster() {
    local child_comm=$comm child_start=$start of_child=$parent answer=1
    if [[ $of_child -gt 1 ]] && read_stat "$of_child" && runs_in_data_dir "$of_child"; then
        answer=0
    fi
    comm=$child_comm start=$child_start
    return $answer
}

is_orphan() {
    runs_in_data_dir "$1" || return 1
    ((postmaster == 0)) && return 0
    [[ $1 != "$postmaster" ]] && is_backend "$1" && ! has_another_postmaster
}

# Collects the server's processes. Tries pids first, because comparing working directories can block on the disk.
collect_pids() {
    local stat pid alive=no
    is_alive "$postmaster" "$started" && alive=yes
    for pid in "${!server_pids[@]}"; do
        is_alive "$pid" "${server_pids[$pid]}" || unset "server_pids[$pid]"
    done
    if [[ $alive == yes ]]; then
        server_pids[$postmaster]=$started
        for stat in /proc/[1-9]*/stat; do
            pid=${stat#/proc/} pid=${pid%/stat}
            read_stat "$pid" && [[ $parent == "$postmaster" ]] && server_pids[$pid]=$start
        done
    fi
    if ((${#server_pids[@]} == 0)); then
        for stat in /proc/[1-9]*/stat; do
            pid=${stat#/proc/} pid=${pid%/stat}
            read_stat "$pid" && is_orphan "$pid" && server_pids[$pid]=$start
        done
    fi
}

# Each child of a postmaster leads a process group, which has its archive_command or restore_command.
signal_server() {
    local pid
    for pid in "${!server_pids[@]}"; do
        is_alive "$pid" "${server_pids[$pid]}" || continue
        kill -s "$1" "$pid" 2>/dev/null
        [[ $1 == KILL && $pid != "$postmaster" ]] && kill -s KILL -- "-$pid" 2>/dev/null
    done
}

# Like the fence timer: SIGQUIT, then after the grace period SIGKILL until no process is left.
stop_server() {
    local ignored kill_at signal=QUIT ended=no
    read_clock
    kill_at=$((now + grace))
    is_alive "$postmaster" "$started" && kill -s QUIT "$postmaster" 2>/dev/null && ended=yes
    collect_pids
    while ((${#server_pids[@]} > 0)); do
        ended=yes
        signal_server "$signal"
        read -r -t 0.02 -u 3 ignored
        read_clock
        ((now >= kill_at)) && signal=KILL
        collect_pids
        # SIGQUIT is sent once; signal 0 is a no-op for the rest of the grace period.
        [[ $signal == QUIT ]] && signal=0
    done
    kill_archiving_processes
    [[ $ended == yes ]] && report_fencing
}

# Whether this pgBackRest process archives the WAL of the data directory; the same test as in ArchivingProcesses.
archives_data_dir() {
    local word pushes=no ours=no
    while IFS= read -r -d '' word; do
        [[ $word == archive-push* ]] && pushes=yes
        [[ $word == "--pg1-path=$data" ]] && ours=yes
    done 2>/dev/null <"/proc/$1/cmdline"
    [[ $pushes == yes && ($ours == yes || /proc/$1/cwd -ef $data) ]]
}

# pgBackRest's asynchronous archiving outlives the server, and would write the same files as the next primary. A killed process may just
# have started a worker, so the search is repeated.
kill_archiving_processes() {
    local stat pid round
    for ((round = 0; round < 2; round++)); do
        for stat in /proc/[1-9]*/stat; do
            pid=${stat#/proc/} pid=${pid%/stat}
            read_stat "$pid" && [[ $comm == pgbackrest ]] && archives_data_dir "$pid" && kill -s KILL "$pid" 2>/dev/null
        done
    done
}

# The kernel expires virtual IPs itself, but does not count time in which the host is suspended. The agent adds them as "dynamic" and
# "deprecated", so this filter never matches the host's own addresses.
remove_address() {
    PATH=$PATH:/usr/sbin:/sbin ip address flush dev "$1" to "$2" dynamic deprecated 2>/dev/null
    unset 'address_ends[$2]'
}

remove_all_addresses() {
    local address
    for address in "${addresses[@]:1}"; do
        remove_address "${addresses[0]}" "$address"
    done
    for address in "${!address_ends[@]}"; do
        remove_address "${address_ends[$address]#* }" "$address"
    done
}

# Starts a process, which can block, so it must not be called while a fencing deadline is set.
remove_expired_addresses() {
    local address
    read_clock
    for address in "${!address_ends[@]}"; do
        ((now >= ${address_ends[$address]% *})) && remove_address "${address_ends[$address]#* }" "$address"
    done
}

# Reports the fencing to the next agent and to syslog.
report_fencing() {
    local text
    printf -v text '%(%Y-%m-%d %H:%M:%S %z)T: the leader lease was not renewed in time, the supervisor stopped PostgreSQL on %s' -1 "$data"
    printf '%s\n' "$text" >"${fifo%.fifo}.word"
    command -v logger >/dev/null && logger -t regent -p daemon.crit -- "$text" 2>/dev/null
}

# read_command [-t SECONDS]: reads and executes one command. A read can time out in mid-line, so partial input is buffered.
read_command() {
    local more='' words
    IFS= read -r "$@" -u 3 more
    local missing=$?
    partial_line+=$more
    ((missing)) && return
    words=($partial_line) partial_line=''
    run_command "${words[@]}"
}

run_command() {
    case $1 in
        agent) agent=$2 agent_started=$3 ;;
        arm) deadline=$2 postmaster=$3 started=$4 addresses=("${@:5}") ;;
        address) if (($2 > 0)); then address_ends[$4]="$2 $3"; else unset 'address_ends[$4]'; fi ;;
        grace) grace=$2 ;;
        hold) is_alive "$2" "$3" && exec 4>>"/proc/$2/fd/$4" ;;
        disarm) deadline=0 && exec 4>&- ;;
        exit) exit 0 ;;
    esac
}

trap '' HUP INT PIPE TSTP TTIN TTOU
cd /
# Open for reading and writing, so that there is no end of file when the agent exits.
exec 3<>"$fifo" || exit 1
while :; do
    # Timeouts are short, because a timed read does not count time in which the host is suspended.
    pause=5
    ((${#address_ends[@]} > 0)) && pause=1
    if ((deadline > 0)); then
        read_clock
        pause=1
        ((left = deadline - now, left < 100)) && printf -v pause '0.%02d' $((left < 1 ? 1 : left))
    fi
    read_command -t $pause
    # Drain the pipe before checking the deadline: this process may have been frozen while the agent kept renewing the lease.
    while read -t 0 -u 3; do
        read_command
    done
    if ((deadline > 0)); then
        read_clock
        if ((now >= deadline)); then
            stop_server
            remove_all_addresses
            exit 0
        fi
    elif ((${#address_ends[@]} > 0)); then
        remove_expired_addresses
    elif ((agent > 0)) && ! is_alive "$agent" "$agent_started"; then
        exit 0
    fi
done
