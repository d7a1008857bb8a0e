global:
  scrape_interval: 15s

rule_files: [prometheus/alerts.yml]   # alerting rules; the dashboard for Grafana is grafana/regent.json

scrape_configs:
  - job_name: regent
    metrics_path: /metrics
    static_configs:
      - targets:
          - 10.0.0.11:8008
          - 10.0.0.12:8008
          - 10.0.0.13:8008
