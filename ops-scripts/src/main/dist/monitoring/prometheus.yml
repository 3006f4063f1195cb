# Scrapes one cluster. The alert rules and dashboards depend on the two job names and the label "cell".
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: berth-node
    static_configs:
      - targets: [10.0.0.1:20111, 10.0.0.2:20111, 10.0.0.3:20111]
        labels: {cell: prod}
  - job_name: berth-worker
    static_configs:
      - targets: [10.0.0.4:20210]
        labels: {cell: prod}
