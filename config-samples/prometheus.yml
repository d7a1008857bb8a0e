global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [prometheus/alerts.yml]   # alerting rules; the dashboard for Grafana is grafana/regent.json

scrape_configs:
  - job_name: regent
    metrics_path: /metrics
    # Delete these two lines for a REST API without TLS.
    scheme: https
    tls_config: {ca_file: ca.crt}     # a copy of /var/lib/regent/tls/ca.crt, beside this file
    static_configs:
      - targets:
          - 10.0.0.11:8008
          - 10.0.0.12:8008
          - 10.0.0.13:8008
