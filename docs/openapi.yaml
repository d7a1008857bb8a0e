openapi: 3.1.1
info:
  title: Regent REST API
  version: 1.0.0
  summary: Health checks, status and administration of a cluster member.
  description: >-
    The interface of Patroni 4.1. Only the first segment of a path counts, and a GET whose path is not described here is a health check
    that no member passes. Answers to HEAD and OPTIONS are a status line and nothing else. Any request except a health check may get 503
    when the memory limit for concurrent requests is reached. With restapi.anonymous_read off, any GET except the health checks and /patroni
    gets 401 without a valid password. With Regent's defaults and without that setting, the same holds, but /metrics is open too.
    Secrets are masked for all but an admin, the holder of a client certificate, and a caller on the member's own host.
  license:
    name: MIT
    identifier: MIT
servers:
  - url: http://{host}:{port}
    variables:
      host: {default: localhost}
      port: {default: '8008'}
tags:
  - name: health
    description: For load balancers and orchestrators. Answered from memory, never delayed by PostgreSQL or the DCS.
  - name: status
  - name: configuration
  - name: leadership
  - name: server
  - name: members
    description: Requests between members.
security:
  - {}
paths:
  /: {$ref: '#/components/pathItems/HealthCheck'}
  /primary: {$ref: '#/components/pathItems/HealthCheck'}
  /read-write: {$ref: '#/components/pathItems/HealthCheck'}
  /master: {$ref: '#/components/pathItems/HealthCheck'}
  /leader: {$ref: '#/components/pathItems/HealthCheck'}
  /standby-leader: {$ref: '#/components/pathItems/HealthCheck'}
  /standby_leader: {$ref: '#/components/pathItems/HealthCheck'}
  /replica: {$ref: '#/components/pathItems/StandbyCheck'}
  /read-only: {$ref: '#/components/pathItems/StandbyCheck'}
  /health: {$ref: '#/components/pathItems/HealthCheck'}
  /sync: {$ref: '#/components/pathItems/StandbyCheck'}
  /synchronous: {$ref: '#/components/pathItems/StandbyCheck'}
  /async: {$ref: '#/components/pathItems/StandbyCheck'}
  /asynchronous: {$ref: '#/components/pathItems/StandbyCheck'}
  /quorum: {$ref: '#/components/pathItems/StandbyCheck'}
  /read-only-sync: {$ref: '#/components/pathItems/StandbyCheck'}
  /read-only-synchronous: {$ref: '#/components/pathItems/StandbyCheck'}
  /read-only-quorum: {$ref: '#/components/pathItems/StandbyCheck'}
  /liveness:
    get:
      tags: [health]
      summary: Whether the agent runs its HA cycle
      responses:
        '200': {description: The HA cycle runs or the cluster is paused.}
        '503': {description: No HA cycle for ttl seconds on a primary or twice as long on other members.}
  /readiness:
    get:
      tags: [health]
      summary: Whether the member is the leader, or streams within the replication lag limit
      parameters:
        - {name: lag, in: query, description: 'Maximum replication lag, maximum_lag_on_failover by default', schema: {type: string}, example: 16MB}
        - {name: mode, in: query, description: Whether replay lag or receive lag counts, schema: {type: string, enum: [apply, write], default: apply}}
      responses:
        '200': {description: Ready.}
        '503': {description: Not ready.}
  /patroni:
    get:
      tags: [status]
      summary: Status of this member, with its current LSNs
      responses:
        '200': {$ref: '#/components/responses/Status'}
  /metrics:
    get:
      tags: [status]
      summary: Metrics for Prometheus
      responses:
        '200':
          description: Names begin with patroni_, or with regent_ when Patroni does not have them.
          content: {text/plain: {schema: {type: string}}}
  /cluster:
    get:
      tags: [status]
      summary: All members, as the DCS has them now
      parameters:
        - {name: last, in: query, description: Use the last cached DCS state, allowEmptyValue: true, schema: {type: string}}
      responses:
        '200':
          description: The cluster.
          content: {application/json: {schema: {$ref: '#/components/schemas/Cluster'}}}
        '503': {$ref: '#/components/responses/ErrorPage'}
  /history:
    get:
      tags: [status]
      summary: Timeline history
      responses:
        '200':
          description: Timeline, LSN, reason, and if known the time and the new leader.
          content: {application/json: {schema: {type: array, items: {type: array, minItems: 3, maxItems: 5}}}}
        '503': {$ref: '#/components/responses/ErrorPage'}
  /decisions:
    get:
      tags: [status]
      summary: Recent decisions of the agent, with their reasons
      parameters:
        - {name: since, in: query, description: A time or a duration, schema: {type: string}, example: 2h}
        - {name: last, in: query, description: Only the last HA cycle with all its inputs, allowEmptyValue: true, schema: {type: string}}
      responses:
        '200':
          description: Newest last.
          content: {application/json: {schema: {$ref: '#/components/schemas/Decisions'}}}
        '400': {$ref: '#/components/responses/Refusal'}
  /console:
    get:
      tags: [status]
      summary: The web console
      description: The resources below this path are internal to the console and may change in any release.
      responses:
        '200': {description: The page., content: {text/html: {schema: {type: string}}}}
        '404': {$ref: '#/components/responses/Refusal'}
    post:
      tags: [server]
      summary: Run doctor, list all clusters, save settings, control a rolling restart, or forward a request to another member
      description: The console can send requests only to the member that serves it.
      security: [{basic: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [order]
              properties:
                member: {type: string}
                order: {type: string, enum: [examine, restart, forget restart, reload, reinitialize, clusters, parse config, save config, plan rollout, run rollout, resume rollout, abort rollout]}
                plan: {type: string, description: 'For run rollout: the answer to plan rollout.'}
                yaml: {type: string, description: 'For parse config: a dynamic configuration to convert to JSON. Nothing is stored.'}
                revision: {type: integer, description: 'For save config: the revision that was edited. If the configuration has another one, the response is 409.'}
                options: {type: object, description: 'The request body to forward. For save config: the changes, as for PATCH /config.'}
            example: {member: pg-2, order: restart}
      responses:
        '200':
          description: One sentence, or the document that the order asks for.
          content: {text/html: {schema: {type: string}}, application/json: {schema: {type: object}}}
        '400': {$ref: '#/components/responses/ErrorPage'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '404': {$ref: '#/components/responses/Refusal'}
        '409': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
        '415': {$ref: '#/components/responses/Refusal'}
        '422': {$ref: '#/components/responses/Refusal'}
        '502': {$ref: '#/components/responses/Refusal'}
        '503': {$ref: '#/components/responses/Refusal'}
        '504': {$ref: '#/components/responses/Refusal'}
  /config:
    get:
      tags: [configuration]
      summary: The dynamic configuration
      responses:
        '200': {$ref: '#/components/responses/Configuration'}
        '502': {$ref: '#/components/responses/ErrorPage'}
        '503': {$ref: '#/components/responses/ErrorPage'}
    patch:
      tags: [configuration]
      summary: Change part of the dynamic configuration; null removes a key
      security: [{basic: []}]
      requestBody: {$ref: '#/components/requestBodies/Configuration'}
      responses:
        '200': {$ref: '#/components/responses/Configuration'}
        '400': {$ref: '#/components/responses/ErrorPage'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '409': {$ref: '#/components/responses/ErrorPage'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
        '422': {$ref: '#/components/responses/Refusal'}
        '503': {$ref: '#/components/responses/ErrorPage'}
    put:
      tags: [configuration]
      summary: Replace the dynamic configuration
      security: [{basic: []}]
      requestBody: {$ref: '#/components/requestBodies/Configuration'}
      responses:
        '200': {$ref: '#/components/responses/Configuration'}
        '400': {$ref: '#/components/responses/ErrorPage'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
        '422': {$ref: '#/components/responses/Refusal'}
        '502': {$ref: '#/components/responses/ErrorPage'}
  /switchover:
    post:
      tags: [leadership]
      summary: Perform or schedule a switchover
      description: Answers when the new leader accepts writes, or three seconds after it got the leader key.
      security: [{basic: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [leader]
              properties:
                leader: {type: string}
                candidate: {type: string, description: Any healthy member when absent}
                scheduled_at: {type: string, description: A timestamp with time zone, examples: ['2026-09-12T04:00+02:00', '12 Sep 2026 04:00 UTC']}
                site: {type: string, description: Switch over to any eligible member of this site; ignored if a candidate is named}
                keep_unlogged_tables: {type: boolean, default: false, description: Refuse with 412 if the member that gets the request has unlogged tables}
                wait_for_slots: {type: boolean, default: true, description: Wait up to 2 minutes for logical slots that the candidate is about to get}
            example: {leader: pg-1, candidate: pg-2}
      responses:
        '200': {$ref: '#/components/responses/Done'}
        '202': {$ref: '#/components/responses/Done'}
        '400': {$ref: '#/components/responses/Refusal'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '412': {$ref: '#/components/responses/Refusal'}
        '413': {$ref: '#/components/responses/ErrorPage'}
        '422': {$ref: '#/components/responses/Refusal'}
        '503': {$ref: '#/components/responses/Refusal'}
    delete:
      tags: [leadership]
      summary: Cancel a scheduled switchover
      security: [{basic: []}]
      responses:
        '200': {$ref: '#/components/responses/Done'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '404': {$ref: '#/components/responses/Refusal'}
        '409': {$ref: '#/components/responses/Refusal'}
        '503': {$ref: '#/components/responses/Refusal'}
  /failover:
    post:
      tags: [leadership]
      summary: Manual failover, also in an unhealthy cluster
      security: [{basic: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [candidate]
              properties:
                candidate: {type: string}
            example: {candidate: pg-2}
      responses:
        '200': {$ref: '#/components/responses/Done'}
        '400': {$ref: '#/components/responses/Refusal'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '412': {$ref: '#/components/responses/Refusal'}
        '413': {$ref: '#/components/responses/ErrorPage'}
        '503': {$ref: '#/components/responses/Refusal'}
  /restart:
    post:
      tags: [server]
      summary: Restart PostgreSQL on this member, now or at a given time, if the conditions hold
      security: [{basic: []}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                role: {type: string, enum: [primary, replica, standby_leader]}
                postgres_version: {type: string, description: Only when the server is older}
                restart_pending: {type: boolean, description: Only if a restart is pending; the value is ignored}
                timeout: {type: [integer, string], description: 'Seconds, or with a unit'}
                schedule: {type: string, description: A timestamp with time zone}
            example: {role: primary}
      responses:
        '200': {$ref: '#/components/responses/Done'}
        '202': {$ref: '#/components/responses/Done'}
        '400': {$ref: '#/components/responses/Refusal'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '409': {$ref: '#/components/responses/Refusal'}
        '413': {$ref: '#/components/responses/ErrorPage'}
        '422': {$ref: '#/components/responses/Refusal'}
        '500': {$ref: '#/components/responses/Refusal'}
        '503': {$ref: '#/components/responses/Refusal'}
    delete:
      tags: [server]
      summary: Cancel a scheduled restart
      security: [{basic: []}]
      responses:
        '200': {$ref: '#/components/responses/Done'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '404': {$ref: '#/components/responses/Refusal'}
  /reload:
    post:
      tags: [server]
      summary: Reload the configuration file, as on SIGHUP
      security: [{basic: []}]
      responses:
        '202': {$ref: '#/components/responses/Done'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
  /reinitialize:
    post:
      tags: [server]
      summary: Reinitialize this replica by deleting its data directory and cloning it again
      security: [{basic: []}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                force: {type: boolean, description: Cancel a running task first}
                from_leader: {type: boolean, description: Clone only from the leader}
                discard_newer_wal: {type: boolean, description: 'Proceed even if this member has, or may have, commits that the leader lacks'}
            example: {from_leader: true}
      responses:
        '200': {$ref: '#/components/responses/Done'}
        '400': {$ref: '#/components/responses/ErrorPage'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '413': {$ref: '#/components/responses/ErrorPage'}
        '503': {$ref: '#/components/responses/Refusal'}
  /password-check:
    post:
      tags: [server]
      summary: Check whether this member and its PostgreSQL server have the new password of a role
      security: [{basic: []}]
      requestBody: {$ref: '#/components/requestBodies/NewPassword'}
      responses:
        '200':
          description: The role, and those that log in as the same user; none when it is not configured.
          content:
            application/json:
              schema:
                type: object
                required: [roles]
                properties:
                  roles:
                    type: array
                    items:
                      type: object
                      required: [role, password, at_server]
                      properties:
                        role: {type: string}
                        username: {type: string}
                        password: {type: boolean, description: It matches the configured password}
                        next_password: {type: boolean, description: It matches next_password; absent if that is not set}
                        at_server: {type: boolean, description: The local server has this password}
                        trouble: {type: string, description: Why a login with this role fails}
        '400': {$ref: '#/components/responses/Refusal'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
  /password-change:
    post:
      tags: [server]
      summary: Set the password of a role to its next_password; only on the primary
      security: [{basic: []}]
      requestBody: {$ref: '#/components/requestBodies/NewPassword'}
      responses:
        '200': {$ref: '#/components/responses/Done'}
        '400': {$ref: '#/components/responses/Refusal'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
        '503': {$ref: '#/components/responses/Refusal'}
  /password-store:
    post:
      tags: [server]
      summary: Write a generated password to the next_password_file of a role, unless that file has another one
      security: [{basic: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [role, password]
              properties:
                role: {type: string, enum: [superuser, replication, rewind]}
                password: {type: string, description: A generated password}
            example: {role: superuser, password: regent-000000000000000000000000000000000000000000000000}
      responses:
        '200': {$ref: '#/components/responses/Done'}
        '400': {$ref: '#/components/responses/Refusal'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
        '503': {$ref: '#/components/responses/Refusal'}
  /password-finish:
    post:
      tags: [server]
      summary: Rename the next_password_file of a role to its password_file, if the local server has that password
      security: [{basic: []}]
      requestBody: {$ref: '#/components/requestBodies/NewPassword'}
      responses:
        '200': {$ref: '#/components/responses/Done'}
        '400': {$ref: '#/components/responses/Refusal'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
        '503': {$ref: '#/components/responses/Refusal'}
  /restore:
    post:
      tags: [server]
      summary: Run the restore step that is recorded in the DCS
      security: [{basic: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [order, ticket]
              properties:
                order: {type: string, enum: [survey, check, restore, seal, set-aside, swap, finish, put-back, discard, remove]}
                ticket: {type: string, description: 'A request id of at most 64 characters; repeat it until the task has finished'}
            example: {order: survey, ticket: a1}
      responses:
        '200':
          description: The task has finished, with a result or an error.
          content: {application/json: {schema: {type: object, properties: {result: {type: object, additionalProperties: {}}, failure: {type: string}}}}}
        '202':
          description: In progress; repeat the request.
          content: {application/json: {schema: {type: object, properties: {progress: {type: object, additionalProperties: {}}}}}}
        '400': {$ref: '#/components/responses/Refusal'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '409': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
  /operation:
    get:
      tags: [status]
      summary: The last restore, rolling restart and major upgrade
      responses:
        '200':
          description: The state of each, with the messages of its runner; see operations.md.
          content: {application/json: {schema: {type: object, properties: {restore: {type: object, additionalProperties: {}}, upgrade: {type: object, additionalProperties: {}}, switch: {type: object, additionalProperties: {}}, convert: {type: object, additionalProperties: {}}, rollout: {type: object, additionalProperties: {}}}}}}
        '503': {$ref: '#/components/responses/ErrorPage'}
    post:
      tags: [server]
      summary: Start, resume or abort a restore, a rolling restart or a major upgrade
      security: [{basic: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              description: operations.md has the fields of each order.
              required: [order]
              additionalProperties: {}
              properties:
                operation: {type: string}
                order: {type: string}
                steps: {type: array, items: {type: string}}
            example: {operation: rollout, order: plan}
      responses:
        '200':
          description: The answer to plan, plan resume or probe.
          content: {application/json: {schema: {type: object, properties: {text: {type: string}, steps: {type: array, items: {type: string}}, accessible: {type: array, items: {type: string}}}}}}
        '202':
          description: The request is recorded, and the agents carry it out.
          content: {application/json: {schema: {type: object, properties: {order: {type: string}}}}}
        '400': {$ref: '#/components/responses/Refusal'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '409': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
        '503': {$ref: '#/components/responses/Refusal'}
  /upgrade:
    post:
      tags: [server]
      summary: Check or rehearse a major upgrade on this host, or get the result of this member's step
      security: [{basic: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [ticket, order]
              properties:
                order: {type: string, enum: [check, rehearse, result]}
                from: {type: string}
                to: {type: string}
                mode: {type: string, enum: [link, clone, swap, copy]}
                bin_dir: {type: string}
                check_script: {type: string}
                ticket: {type: string, description: 'A request id of at most 64 characters; repeat it until the task has finished'}
            example: {ticket: a1, order: result}
      responses:
        '200':
          description: The task has finished, with a result or an error.
          content: {application/json: {schema: {type: object, properties: {result: {type: object, additionalProperties: {}}, failure: {type: string}}}}}
        '202':
          description: In progress; repeat the request.
          content: {application/json: {schema: {type: object, properties: {progress: {type: object, additionalProperties: {}}}}}}
        '400': {$ref: '#/components/responses/Refusal'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '409': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
  /restore-check:
    post:
      tags: [server]
      summary: Check a recovery target while a restore is open
      security: [{basic: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [ticket, target]
              properties:
                target: {type: string}
                timeline: {type: string}
                backup: {type: string}
                ticket: {type: string, description: 'A request id of at most 64 characters; repeat it until the task has finished'}
            example: {ticket: a1, target: latest}
      responses:
        '200':
          description: The task has finished, with a result or an error.
          content: {application/json: {schema: {type: object, properties: {result: {type: object, additionalProperties: {}}, failure: {type: string}}}}}
        '202':
          description: In progress; repeat the request.
          content: {application/json: {schema: {type: object, properties: {progress: {type: object, additionalProperties: {}}}}}}
        '400': {$ref: '#/components/responses/Refusal'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '409': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
  /restore-test:
    post:
      tags: [server]
      summary: Test the newest base backup by restoring it into a temporary directory and counting its contents
      security: [{basic: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [ticket]
              properties:
                ticket: {type: string, description: 'A request id of at most 64 characters; repeat it until the task has finished'}
            example: {ticket: a1}
      responses:
        '200':
          description: The task has finished, with a result or an error.
          content: {application/json: {schema: {type: object, properties: {result: {type: object, additionalProperties: {}}, failure: {type: string}}}}}
        '202':
          description: In progress; repeat the request.
          content: {application/json: {schema: {type: object, properties: {progress: {type: object, additionalProperties: {}}}}}}
        '400': {$ref: '#/components/responses/Refusal'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '409': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
  /backup:
    post:
      tags: [server]
      summary: List the base backups, take one, write the recovery file, or run a step of regentctl backup setup
      security: [{basic: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [order, ticket]
              properties:
                order: {type: string, enum: [list, run, recovery-file, survey, inspect, mark, check, unmark, store, create, attach, await]}
                ticket: {type: string, description: 'A request id of at most 64 characters; repeat it until the task has finished'}
                type: {type: string, enum: [full, diff, incr], description: 'For run, on the member with the backup role'}
                repository: {type: string, description: For the steps of a setup}
                marker: {type: string, description: 'A UUID, the same in all steps of one setup'}
                stanza: {type: string, description: 'The stanza to continue or create'}
                replace_archiving: {type: string, enum: ['true', 'false'], description: 'The setting backup.replace_archiving'}
                s3_key: {type: string}
                s3_secret: {type: string}
                secrets: {type: string, description: 'Secret options of pgBackRest, as lines of NAME=VALUE. No response contains them'}
                encrypted: {type: string, enum: ['true', 'false'], description: 'Without it, the configured cipher and options stay'}
                options: {type: string, description: 'The setting backup.options, as lines of NAME=VALUE'}
            example: {order: list, ticket: a1}
      responses:
        '200':
          description: The task has finished, with a result or an error.
          content: {application/json: {schema: {type: object, properties: {result: {type: object, additionalProperties: {}}, failure: {type: string}}}}}
        '202':
          description: In progress; repeat the request.
          content: {application/json: {schema: {type: object, properties: {progress: {type: object, additionalProperties: {}}}}}}
        '400': {$ref: '#/components/responses/Refusal'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '409': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
  /failsafe:
    get:
      tags: [members]
      summary: The members that the leader must reach in failsafe mode
      responses:
        '200':
          description: The api_url of each member by its name.
          content: {application/json: {schema: {type: object, additionalProperties: {type: string}}}}
        '502': {$ref: '#/components/responses/ErrorPage'}
    post:
      tags: [members]
      summary: Failsafe check from a leader that cannot reach the DCS
      security: [{basic: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {type: string}
                conn_url: {type: string}
                api_url: {type: string}
                slots: {type: object, additionalProperties: {type: integer}}
                successors:
                  description: The standbys for whose stalled streams the leader's commits wait. One that reaches the DCS refuses.
                  type: array
                  items: {type: string}
            example: {name: pg-2}
      responses:
        '200':
          description: Accepted.
          headers:
            lsn: {description: The LSN that this member has received or replayed, schema: {type: integer}}
            failsafe-ttl: {description: Seconds during which this member will not promote itself, schema: {type: integer}}
          content: {text/html: {schema: {type: string, const: Accepted}}}
        '400': {$ref: '#/components/responses/ErrorPage'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
        '500': {$ref: '#/components/responses/Refusal'}
        '502': {$ref: '#/components/responses/ErrorPage'}
  /pgbouncer:
    post:
      tags: [members]
      summary: Point the PgBouncer of this member to the new leader, or test it
      description: >-
        The `leader` and its address are verified in the DCS. PgBouncer connects there after its next RELOAD.
        `check_port` asks whether the member can run a managed PgBouncer at that port, and `commit` commits an empty transaction through it.
      security: [{basic: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                leader: {type: string}
                check_port: {type: integer, minimum: 1, maximum: 65535}
                commit: {type: boolean}
            example: {leader: pg-2}
      responses:
        '200': {$ref: '#/components/responses/Done'}
        '400': {$ref: '#/components/responses/ErrorPage'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
        '503': {$ref: '#/components/responses/Refusal'}
  /prewarm:
    post:
      tags: [members]
      summary: Prewarm the candidate of a switchover
      description: With `members`, this member sends them the list of its cached blocks. With the other fields, it loads such blocks.
      security: [{basic: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                members: {type: array, items: {type: string}}
                database: {type: string}
                extents: {type: string, description: 'Comma-separated; each is tablespace, file node, fork, first block and a bitmap of 64 blocks'}
                timeout_ms: {type: integer}
            example: {database: app, extents: 1663 16384 0 0 255, timeout_ms: 30000}
      responses:
        '200': {$ref: '#/components/responses/Done'}
        '400': {$ref: '#/components/responses/ErrorPage'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
        '503': {$ref: '#/components/responses/Refusal'}
  /convert:
    post:
      tags: [members]
      summary: Report on this host for a conversion, or make the stage that the open conversion names
      description: The response is 409 while the member waits, and if the conversion in the DCS is at another stage.
      security: [{basic: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [ticket]
              properties:
                ticket: {type: string, description: '`examine`, or the phase and the stage'}
            example: {ticket: examine}
      responses:
        '200':
          description: The result, or the failure
          content: {application/json: {schema: {type: object, properties: {result: {type: object, additionalProperties: {}}, failure: {type: string}}}}}
        '400': {$ref: '#/components/responses/Refusal'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '409': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
  /parameter-check:
    post:
      tags: [members]
      summary: Try a change of PostgreSQL parameters on this host, without applying it
      security: [{basic: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                set: {type: object, additionalProperties: {type: string}}
                removed: {type: array, items: {type: string}}
            example: {set: {huge_pages: 'on'}, removed: []}
      responses:
        '200':
          description: Why the change would not work here; empty if it would.
          content: {application/json: {schema: {type: object, properties: {problems: {type: array, items: {type: string}}}}}}
        '400': {$ref: '#/components/responses/ErrorPage'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
        '503': {$ref: '#/components/responses/Refusal'}
  /replication-check:
    post:
      tags: [members]
      summary: Try this member's replication login at a server of the other cluster, before a cluster switch
      description: The open switch must name the server; otherwise the response is 409. 422 has the cause of a failed login.
      security: [{basic: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [server]
              properties:
                server: {type: string}
            example: {server: 'west-1:5432'}
      responses:
        '200': {$ref: '#/components/responses/Done'}
        '400': {$ref: '#/components/responses/ErrorPage'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '409': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
        '422': {$ref: '#/components/responses/Refusal'}
        '503': {$ref: '#/components/responses/Refusal'}
  /vip:
    post:
      tags: [members]
      summary: The standby that holds the virtual IP for readers cannot reach the DCS, and asks to keep it
      description: With 200 this member promises not to take that address for `ttl` seconds. It is asked in failsafe mode only.
      security: [{basic: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [ttl]
              properties:
                ttl: {type: integer}
            example: {ttl: 30}
      responses:
        '200': {$ref: '#/components/responses/Done'}
        '400': {$ref: '#/components/responses/ErrorPage'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '409': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
  /upgrade-files:
    post:
      tags: [members]
      summary: In a major upgrade, a standby fetches a piece of the primary's new catalogs
      description: The request and the piece are encrypted with a key that only members with the old data can derive.
      security: [{basic: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [request]
              properties:
                request: {type: string, description: The encrypted offset of the piece}
            example: {request: n4bQgYhMfWWaL+qgxVrQFaO/TxsrC4Is0V1sFbDwCgjBXQwx}
      responses:
        '200': {$ref: '#/components/responses/Done'}
        '400': {$ref: '#/components/responses/ErrorPage'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
  /enroll:
    post:
      tags: [members]
      summary: A host joins with a token, a witness renews its certificate, or a standby cluster is linked
      description: For `regent join`, witnesses, `regent init --standby-of` and the leader of a linked cluster; see tls.md. It needs no password and no client certificate. The allowlist applies.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [order]
              properties:
                order: {type: string, enum: [preview, join, withdraw, renew, link-preview, link, link-withdraw, link-status]}
                link: {type: object, description: The CAs and members of the new standby cluster}
                id: {type: string, description: The ID of the calling cluster}
                token: {type: string}
                name: {type: string}
                witness: {type: boolean}
                addresses: {type: array, items: {type: string}}
                csr: {type: string, description: 'PKCS #10, in Base64'}
                key: {type: string, description: The enrolled public key whose certificate is renewed}
                details: {type: object}
            example: {order: renew, key: MFkwEwYH}
      responses:
        '200':
          description: What the order asks for
          content:
            application/json:
              schema:
                type: object
                properties:
                  certificate: {type: string}
                  state: {type: object}
                  contacts: {type: object}
                  link: {type: object}
                  enrolled: {type: array, items: {type: string}}
                  standby: {type: boolean}
                  document: {type: object}
        '400': {$ref: '#/components/responses/ErrorPage'}
        '403': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
  /sigterm:
    post:
      tags: [server]
      summary: Does nothing; Patroni's tests on Windows use it
      security: [{basic: []}]
      responses:
        '202': {$ref: '#/components/responses/Done'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
  /citus: {$ref: '#/components/pathItems/CitusEvent'}
  /mpp: {$ref: '#/components/pathItems/CitusEvent'}
components:
  securitySchemes:
    basic:
      type: http
      scheme: basic
      description: When restapi.authentication is set. A client certificate may be needed beside it, and restapi.allowlist may limit from where.
  pathItems:
    HealthCheck:
      get:
        tags: [health]
        summary: Whether the member passes the check that its path names
        responses:
          '200': {$ref: '#/components/responses/Status'}
          '503': {$ref: '#/components/responses/Status'}
      head:
        tags: [health]
        summary: The same check without a response body
        responses:
          '200': {description: It passes.}
          '503': {description: The check fails.}
      options:
        tags: [health]
        summary: The same check without a response body
        responses:
          '200': {description: It passes.}
          '503': {description: The check fails.}
    StandbyCheck:
      get:
        tags: [health]
        summary: Whether the member passes the check that its path names
        parameters:
          - {name: lag, in: query, description: 'Maximum replication lag of a replica, as a size or as a time like 5s', schema: {type: string}, example: 1MB}
          - {name: replication_state, in: query, schema: {type: string, enum: [streaming, in archive recovery]}}
          - {name: stuck, in: query, description: 'With false, a replica that cannot follow its upstream fails the check', schema: {type: boolean}}
        responses:
          '200': {$ref: '#/components/responses/Status'}
          '400': {$ref: '#/components/responses/Refusal'}
          '503': {$ref: '#/components/responses/Status'}
      head:
        tags: [health]
        summary: The same check without a response body
        responses:
          '200': {description: It passes.}
          '400': {description: The lag limit is invalid.}
          '503': {description: The check fails.}
      options:
        tags: [health]
        summary: The same check without a response body
        responses:
          '200': {description: It passes.}
          '400': {description: The lag limit is invalid.}
          '503': {description: The check fails.}
    CitusEvent:
      post:
        tags: [members]
        summary: The leader of a Citus worker group notifies the coordinator of a switchover or failover
        description: >-
          The coordinator's leader pauses statements for that group, and responds to `before_demote` once they are paused. Other members ignore
          the request. A request from a member that is not the leader of its group is ignored too.
        security: [{basic: []}]
        requestBody:
          required: true
          content:
            application/json:
              schema:
                type: object
                properties:
                  type: {enum: [before_demote, before_promote, after_promote]}
                  group: {type: integer}
                  leader: {description: The sender, type: string}
                  timeout: {description: For how many seconds statements may wait for the next event, type: number}
                  cooldown: {description: Seconds after which blocking statements are terminated, type: number}
              example: {type: before_demote, group: 1, leader: worker-1-1, timeout: 30, cooldown: 10}
        responses:
          '200': {$ref: '#/components/responses/Done'}
          '400': {$ref: '#/components/responses/ErrorPage'}
          '401': {$ref: '#/components/responses/NotAuthenticated'}
          '403': {$ref: '#/components/responses/Refusal'}
          '411': {$ref: '#/components/responses/ErrorPage'}
          '413': {$ref: '#/components/responses/ErrorPage'}
  requestBodies:
    NewPassword:
      required: true
      content:
        application/json:
          schema:
            type: object
            required: [role, verifier]
            properties:
              role: {type: string, enum: [superuser, replication, rewind]}
              verifier: {type: string, description: 'Of the new password, as PostgreSQL stores it: SCRAM-SHA-256 with 4096 iterations'}
          example:
            role: superuser
            verifier: 'SCRAM-SHA-256$4096:LwDRyfq7lFxwwqqZAnsIvg==$p/Gbxw3gO3bF0koDW4Nqf4oLitCxQaQZPJGLYed0sfQ=:AFQGsW8I+wl/nUzLOkYh09GAxvwA/O5QMnAQ0PSQdRg='
    Configuration:
      required: true
      content:
        application/json:
          schema: {type: object, minProperties: 1}
          example: {ttl: 20}
  responses:
    Status:
      description: The member.
      content: {application/json: {schema: {$ref: '#/components/schemas/Status'}}}
    Configuration:
      description: The complete current dynamic configuration.
      content: {application/json: {schema: {type: object}}}
    Done:
      description: One sentence.
      content: {text/html: {schema: {type: string}}}
    Refusal:
      description: The reason as plain text; an HTML page if the request body is malformed.
      content:
        text/html: {schema: {type: string}}
    NotAuthenticated:
      description: One sentence.
      headers:
        WWW-Authenticate: {schema: {type: string}}
      content: {text/html: {schema: {type: string}}}
    ErrorPage:
      description: An HTML page with the status code and its meaning.
      content: {text/html: {schema: {type: string}}}
  schemas:
    Status:
      type: object
      required: [state, role, dcs_last_seen, patroni]
      additionalProperties: false
      properties:
        state: {type: string}
        role: {type: string, enum: [primary, replica, standby_leader, promoted, demoted, uninitialized]}
        postmaster_start_time: {type: string}
        server_version: {type: integer}
        timeline: {type: [integer, 'null']}
        xlog:
          type: object
          additionalProperties: false
          properties:
            location: {type: integer}
            received_location: {type: integer, description: "The end of WAL on a standby, replayed or not"}
            replayed_location: {type: integer}
            replayed_timestamp: {type: [string, 'null']}
            paused: {type: boolean}
        replication_state: {type: string}
        replication:
          type: array
          items:
            type: object
            required: [usename, application_name, client_addr, state, sync_state, sync_priority]
            properties:
              usename: {type: string}
              application_name: {type: string}
              client_addr: {type: [string, 'null']}
              state: {type: string}
              sync_state: {type: string}
              sync_priority: {type: integer}
        sync_standby: {const: true}
        quorum_standby: {const: true}
        pause: {const: true}
        cluster_unlocked: {const: true}
        failsafe_mode_is_active: {const: true}
        watchdog_failed: {const: true}
        logger_queue_size: {type: integer, description: Queued agent log records; present only if there are many}
        logger_records_lost: {type: integer, description: Log records dropped because the queue was full}
        dcs_last_seen: {type: integer, description: Seconds since 1970}
        tags: {type: object}
        site: {type: string}
        database_system_identifier: {type: string}
        pending_restart: {const: true}
        pending_restart_reason:
          type: object
          additionalProperties:
            type: object
            required: [old_value, new_value]
            properties:
              old_value: {type: string}
              new_value: {type: string}
        scheduled_restart: {type: object, required: [schedule]}
        dcs_stable:
          type: boolean
          description: The DCS has answered this member in every HA cycle within regent.crash_window. Absent otherwise
        detached:
          type: boolean
          description: In GET /patroni only, on a standby of PostgreSQL 12 or newer. It has no primary_conninfo and does not stream
        upstream:
          type: object
          description: In GET /patroni only, on a standby while there is no leader. The server in its primary_conninfo
          required: [host, port]
          properties:
            host: {type: string}
            port: {type: integer}
        renewal_delay:
          type: object
          description: In GET /patroni only. The longest delay in the last day between the scheduled start of an HA cycle and the response of the DCS
          required: [longest_ms, watched_s, stall_ms]
          properties:
            longest_ms: {type: integer}
            watched_s: {type: integer}
            stall_ms: {type: integer, description: The longest delay apart from rare slow responses of the DCS}
        volumes:
          type: object
          description: In GET /patroni only. The space for data, WAL and each tablespace
          additionalProperties:
            type: object
            required: [free_bytes, size_bytes]
            properties:
              free_bytes: {type: integer}
              size_bytes: {type: integer}
              full_in_seconds: {type: integer}
              free_inodes: {type: integer, description: Absent on a file system without inode counts}
              inodes: {type: integer}
        writes_blocked:
          type: object
          description: Why clients of the cluster cannot commit, as far as this member knows
          required: [cause, detail]
          properties:
            cause: {enum: [no_leader, dcs_unreachable, primary_unreachable, primary_stopped, not_promoted, disk_full, disk_hung, postmaster_hung, sync_standby, read_only, write_hold, fork_failed, sessions_fail]}
            detail: {type: string}
        stuck: {type: string, description: Why replication on this standby is stuck}
        problem: {type: string, description: What went wrong with the server or its settings}
        progress: {type: object, description: 'Progress of a clone, rewind or recovery'}
        patroni:
          type: object
          required: [version, scope, name]
          properties:
            version: {type: string, description: The Patroni version that this member is compatible with}
            scope: {type: string}
            name: {type: string}
            regent: {type: string, description: The Regent version; absent on Patroni members}
    Cluster:
      type: object
      required: [members, scope]
      additionalProperties: false
      properties:
        members: {type: array, items: {$ref: '#/components/schemas/Member'}}
        scope: {type: string}
        pause: {const: true}
        scheduled_switchover:
          type: object
          required: [at]
          properties:
            at: {type: string}
            from: {type: string}
            to: {type: string}
    Member:
      type: object
      required: [name, role, state]
      properties:
        name: {type: string}
        role: {type: string, enum: [leader, standby_leader, sync_standby, quorum_standby, replica]}
        state: {type: string}
        api_url: {type: [string, 'null']}
        host: {type: string}
        port: {type: integer}
        timeline: {type: integer}
        lag: {type: [integer, string], description: 'Bytes, or unknown'}
        lsn: {type: string}
        receive_lag: {type: [integer, string]}
        receive_lsn: {type: string}
        replay_lag: {type: [integer, string]}
        replay_lsn: {type: string}
        pending_restart: {type: boolean}
        pending_restart_reason: {type: object}
        scheduled_restart: {type: object}
        tags: {type: object}
        site: {type: string}
    Decisions:
      type: object
      required: [member, scope, dropped, decisions]
      additionalProperties: false
      properties:
        member: {type: string}
        scope: {type: string}
        dropped: {type: integer, description: HA cycles dropped because the journal could not be written fast enough}
        decisions:
          type: array
          items:
            type: object
            properties:
              first: {type: string}
              last: {type: string}
              cycles: {type: integer}
