openapi: 3.1.1
info:
  title: Regent REST API
  version: 1.0.0
  summary: What a member says over HTTP, and what it can be told.
  description: >-
    The interface of Patroni 4.1. Only the first segment of a path counts, and a GET whose path is not described here is a health check
    that no member passes. Answers to HEAD and OPTIONS are a status line and nothing else. Whatever is no health check may be answered with 503 and a sentence when other
    requests take all the memory that there is for them.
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
    description: What members ask each other.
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
  /replica: {$ref: '#/components/pathItems/HealthCheck'}
  /read-only: {$ref: '#/components/pathItems/HealthCheck'}
  /health: {$ref: '#/components/pathItems/HealthCheck'}
  /sync: {$ref: '#/components/pathItems/HealthCheck'}
  /synchronous: {$ref: '#/components/pathItems/HealthCheck'}
  /async: {$ref: '#/components/pathItems/HealthCheck'}
  /asynchronous: {$ref: '#/components/pathItems/HealthCheck'}
  /quorum: {$ref: '#/components/pathItems/HealthCheck'}
  /read-only-sync: {$ref: '#/components/pathItems/HealthCheck'}
  /read-only-synchronous: {$ref: '#/components/pathItems/HealthCheck'}
  /read-only-quorum: {$ref: '#/components/pathItems/HealthCheck'}
  /liveness:
    get:
      tags: [health]
      summary: Whether the agent's loop runs
      responses:
        '200': {description: It does, or the cluster is paused.}
        '503': {description: It has not for ttl seconds (a primary) or twice that.}
  /readiness:
    get:
      tags: [health]
      summary: Whether the member leads, or streams and is close enough to the leader
      parameters:
        - {name: lag, in: query, description: 'Largest lag, maximum_lag_on_failover by default', schema: {type: string}, example: 16MB}
        - {name: mode, in: query, description: What the lag is measured by, schema: {type: string, enum: [apply, write], default: apply}}
      responses:
        '200': {description: It is ready.}
        '503': {description: It is not.}
  /patroni:
    get:
      tags: [status]
      summary: What the member says of itself, with the positions of this moment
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
        - {name: last, in: query, description: As the member last read them, allowEmptyValue: true, schema: {type: string}}
      responses:
        '200':
          description: The cluster.
          content: {application/json: {schema: {$ref: '#/components/schemas/Cluster'}}}
        '503': {$ref: '#/components/responses/ErrorPage'}
  /history:
    get:
      tags: [status]
      summary: How each timeline ended
      responses:
        '200':
          description: Timeline, position, reason, and where known the time and the new leader.
          content: {application/json: {schema: {type: array, items: {type: array, minItems: 3, maxItems: 5}}}}
        '503': {$ref: '#/components/responses/ErrorPage'}
  /decisions:
    get:
      tags: [status]
      summary: What the agent decided lately, and why
      parameters:
        - {name: since, in: query, description: A time or a duration, schema: {type: string}, example: 2h}
        - {name: last, in: query, description: The last cycle alone with all that it saw, allowEmptyValue: true, schema: {type: string}}
      responses:
        '200':
          description: Newest last.
          content: {application/json: {schema: {$ref: '#/components/schemas/Decisions'}}}
        '400': {$ref: '#/components/responses/Refusal'}
  /console:
    get:
      tags: [status]
      summary: A page for people that shows the cluster
      description: The page asks for more below this path; what it gets there is made for it alone and may change with it.
      responses:
        '200': {description: The page., content: {text/html: {schema: {type: string}}}}
        '404': {$ref: '#/components/responses/Refusal'}
    post:
      tags: [server]
      summary: Have this member look at the cluster or at all clusters, roll out, or pass an order to another one
      description: Browsers let the console talk to nobody but the member that it comes from.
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
                order: {type: string, enum: [examine, restart, forget restart, reload, reinitialize, clusters, plan rollout, run rollout, resume rollout, abort rollout]}
                plan: {type: string, description: 'For run rollout: the answer to plan rollout.'}
                options: {type: object, description: The body that the other member gets.}
            example: {member: pg-2, order: restart}
      responses:
        '200': {$ref: '#/components/responses/Done'}
        '400': {$ref: '#/components/responses/ErrorPage'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '404': {$ref: '#/components/responses/Refusal'}
        '409': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
        '415': {$ref: '#/components/responses/Refusal'}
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
      summary: Change a part of it; null removes a key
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
      summary: Replace it whole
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
      summary: Have the leader hand over, now or at a given time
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
                scheduled_at: {type: string, description: A time with its zone, examples: ['2026-09-12T04:00+02:00', '12 Sep 2026 04:00 UTC']}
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
      summary: Forget a scheduled switchover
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
      summary: Have a member take over although the cluster may not be healthy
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
      summary: Restart PostgreSQL here, now or at a given time, if the conditions hold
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
                restart_pending: {type: boolean, description: Only when a setting waits for it; the key alone counts}
                timeout: {type: [integer, string], description: 'Seconds, or with a unit'}
                schedule: {type: string, description: A time with its zone}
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
      summary: Forget a scheduled restart
      security: [{basic: []}]
      responses:
        '200': {$ref: '#/components/responses/Done'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '404': {$ref: '#/components/responses/Refusal'}
  /reload:
    post:
      tags: [server]
      summary: Read the configuration file again, as on SIGHUP
      security: [{basic: []}]
      responses:
        '202': {$ref: '#/components/responses/Done'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
  /reinitialize:
    post:
      tags: [server]
      summary: Throw this member's data away and copy them anew
      security: [{basic: []}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                force: {type: boolean, description: Cancel another long action first}
                from_leader: {type: boolean, description: Copy from the leader and nobody else}
                keep_newer_data: {type: boolean, description: 'With force: throw nothing away that the leader does not have'}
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
      summary: Whether this member has a new password of a role, and its server, too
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
                        password: {type: boolean, description: It is the one in use}
                        next_password: {type: boolean, description: It is the next one; absent when there is none}
                        at_server: {type: boolean, description: The server here has it}
                        trouble: {type: string, description: Why the role does not get in somewhere}
        '400': {$ref: '#/components/responses/Refusal'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
  /password-change:
    post:
      tags: [server]
      summary: Give a role its next password at the server, which must be the primary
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
      summary: Do the step of a restore that its record in the DCS asks for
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
                ticket: {type: string, description: 'The caller''s own, of 64 characters at the most; the same until the work has ended'}
            example: {order: survey, ticket: a1}
      responses:
        '200':
          description: The work has ended, with a result or with a failure.
          content: {application/json: {schema: {type: object, properties: {result: {type: object, additionalProperties: {}}, failure: {type: string}}}}}
        '202':
          description: It is under way; ask again.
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
      summary: The last restore and the last rolling restart
      responses:
        '200':
          description: The state of each, with the messages of its runner; see operations.md.
          content: {application/json: {schema: {type: object, properties: {restore: {type: object, additionalProperties: {}}, rollout: {type: object, additionalProperties: {}}}}}}
        '503': {$ref: '#/components/responses/ErrorPage'}
    post:
      tags: [server]
      summary: Start, resume or abort a restore or a rolling restart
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
          description: The answer to plan or probe.
          content: {application/json: {schema: {type: object, properties: {text: {type: string}, steps: {type: array, items: {type: string}}, accessible: {type: array, items: {type: string}}}}}}
        '202':
          description: The order is recorded, and the agents carry it out.
          content: {application/json: {schema: {type: object, properties: {order: {type: string}}}}}
        '400': {$ref: '#/components/responses/Refusal'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '409': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
        '503': {$ref: '#/components/responses/Refusal'}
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
                ticket: {type: string, description: 'The caller''s own, of 64 characters at the most; the same until the work has ended'}
            example: {ticket: a1, target: latest}
      responses:
        '200':
          description: The work has ended, with a result or with a failure.
          content: {application/json: {schema: {type: object, properties: {result: {type: object, additionalProperties: {}}, failure: {type: string}}}}}
        '202':
          description: It is under way; ask again.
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
      summary: Restore the newest backup into a scratch folder, count what is in it, and remove it
      security: [{basic: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [ticket]
              properties:
                ticket: {type: string, description: 'The caller''s own, of 64 characters at the most; the same until the work has ended'}
            example: {ticket: a1}
      responses:
        '200':
          description: The work has ended, with a result or with a failure.
          content: {application/json: {schema: {type: object, properties: {result: {type: object, additionalProperties: {}}, failure: {type: string}}}}}
        '202':
          description: It is under way; ask again.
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
      summary: Whose consent the leader needs while the DCS is gone
      responses:
        '200':
          description: The api_url of each member by its name.
          content: {application/json: {schema: {type: object, additionalProperties: {type: string}}}}
        '502': {$ref: '#/components/responses/ErrorPage'}
    post:
      tags: [members]
      summary: A leader asks for this member's consent to lead on without the DCS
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
            example: {name: pg-2}
      responses:
        '200':
          description: Accepted.
          headers:
            lsn: {description: What this member has received or replayed, schema: {type: integer}}
            failsafe-ttl: {description: For how many seconds it will not lead, schema: {type: integer}}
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
      summary: A new leader asks for the PgBouncer beside this member to be pointed to it
      description: Where the leader is, and whether it leads, is read in the DCS. The pooler connects there when it is told to read its configuration.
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
            example: {leader: pg-2}
      responses:
        '200': {$ref: '#/components/responses/Done'}
        '400': {$ref: '#/components/responses/ErrorPage'}
        '401': {$ref: '#/components/responses/NotAuthenticated'}
        '403': {$ref: '#/components/responses/Refusal'}
        '411': {$ref: '#/components/responses/ErrorPage'}
        '413': {$ref: '#/components/responses/ErrorPage'}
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
        parameters:
          - {name: lag, in: query, description: Largest lag of a replica, schema: {type: string}, example: 1MB}
          - {name: replication_state, in: query, schema: {type: string, enum: [streaming, in archive recovery]}}
        responses:
          '200': {$ref: '#/components/responses/Status'}
          '503': {$ref: '#/components/responses/Status'}
      head:
        tags: [health]
        summary: The same as a status line
        responses:
          '200': {description: It passes.}
          '503': {description: It does not.}
      options:
        tags: [health]
        summary: The same as a status line
        responses:
          '200': {description: It passes.}
          '503': {description: It does not.}
    CitusEvent:
      post:
        tags: [members]
        summary: The leader of a worker group tells the coordinator's what becomes of its primary
        description: >-
          Whoever leads the coordinator's group lets statements for that group wait, and answers `before_demote` when they do. Everybody else answers at once
          and does nothing, and so it is with a sender who does not lead the group.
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
                  cooldown: {description: After how many seconds statements in the way are ended, type: number}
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
      description: The whole configuration as it is now.
      content: {application/json: {schema: {type: object}}}
    Done:
      description: One sentence.
      content: {text/html: {schema: {type: string}}}
    Refusal:
      description: One sentence that says why not; a page when the body cannot be read.
      content:
        text/html: {schema: {type: string}}
    NotAuthenticated:
      description: One sentence.
      headers:
        WWW-Authenticate: {schema: {type: string}}
      content: {text/html: {schema: {type: string}}}
    ErrorPage:
      description: A page with the code and its meaning.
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
            received_location: {type: integer, description: "Where the log of a standby ends, replayed or not"}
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
        logger_queue_size: {type: integer, description: Lines of the log that wait to be written; only when there are many}
        logger_records_lost: {type: integer, description: Lines that found no place any more}
        dcs_last_seen: {type: integer, description: Seconds since 1970}
        tags: {type: object}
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
        renewal_delay:
          type: object
          description: In GET /patroni only. How long a turn has taken at the worst from when it was due to the answer of the DCS, within the last day
          required: [longest_ms, watched_s]
          properties:
            longest_ms: {type: integer}
            watched_s: {type: integer}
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
            cause: {enum: [no_leader, dcs_unreachable, primary_unreachable, primary_stopped, not_promoted, disk_full, disk_hung, postmaster_hung, sync_standby, read_only, write_hold]}
            detail: {type: string}
        stuck: {type: string, description: Why a standby does not get on}
        problem: {type: string, description: What went wrong with the server or its settings}
        progress: {type: object, description: Of a copy, a rewind or a recovery}
        patroni:
          type: object
          required: [version, scope, name]
          properties:
            version: {type: string, description: Of Patroni whose behaviour the member has}
            scope: {type: string}
            name: {type: string}
            regent: {type: string, description: The version of Regent; members of Patroni have none}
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
    Decisions:
      type: object
      required: [member, scope, dropped, decisions]
      additionalProperties: false
      properties:
        member: {type: string}
        scope: {type: string}
        dropped: {type: integer, description: Cycles that came faster than they could be kept}
        decisions:
          type: array
          items:
            type: object
            properties:
              first: {type: string}
              last: {type: string}
              cycles: {type: integer}
