# A host without PostgreSQL that votes in the embedded DCS of regent-1.yml: regent raft-witness THIS_FILE (regent-witness.service).

raft:
  self_addr: 10.0.0.13:2222
  partner_addrs:                    # all voters, including this one; the same list as on the agents
    - 10.0.0.11:2222
    - 10.0.0.12:2222
    - 10.0.0.13:2222
  data_dir: /var/lib/regent/raft
  password: change-me               # the same as on the agents
  # cacert: /etc/regent/tls/ca.crt  # with TLS, as the agents have it
  # cert: /etc/regent/tls/server.crt
  # key: /etc/regent/tls/server.key
