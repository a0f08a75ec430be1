# Prometheus for three nodes. ../monitoring/prometheus.yml shows the settings for tokens and TLS.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml # a copy of ../monitoring/alerts.yml

alerting:
  alertmanagers:
    - static_configs:
        - targets: ["127.0.0.1:9093"]

# The rules need these job names, and the same instance in both jobs. Never scrape the balancer.
scrape_configs:
  - job_name: shoal
    static_configs: &nodes
      - {targets: ["10.0.0.11:8080"], labels: {instance: node1}}
      - {targets: ["10.0.0.12:8080"], labels: {instance: node2}}
      - {targets: ["10.0.0.13:8080"], labels: {instance: node3}}

  - job_name: shoal-workers
    metrics_path: /metrics/workers
    scrape_interval: 1m
    scrape_timeout: 50s
    static_configs: *nodes
