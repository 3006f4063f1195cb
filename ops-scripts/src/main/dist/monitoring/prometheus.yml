# Scrapes one cluster. The alert rules and dashboards depend on the job names and the label "cell".
# Copy /etc/berth/metrics.token from a host to berth-metrics.token next to this file, and let only Prometheus read it.
# Copy /etc/berth/ca.crt to berth-ca.crt. For a cluster without TLS, delete the lines scheme and tls_config instead.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: berth-node
    authorization: {credentials_file: berth-metrics.token}
    scheme: https
    tls_config: {ca_file: berth-ca.crt, server_name: berth.invalid}
    static_configs:
      - targets: [10.0.0.1:20111, 10.0.0.2:20111, 10.0.0.3:20111]
        labels: {cell: prod}
  - job_name: berth-worker
    authorization: {credentials_file: berth-metrics.token}
    scheme: https
    tls_config: {ca_file: berth-ca.crt, server_name: berth.invalid}
    static_configs:
      - targets: [10.0.0.4:20210]
        labels: {cell: prod}
  # Remove this job if the cluster has no event store.
  - job_name: berth-events
    authorization: {credentials_file: berth-metrics.token}
    scheme: https
    tls_config: {ca_file: berth-ca.crt, server_name: berth.invalid}
    static_configs:
      - targets: [10.0.0.1:20151, 10.0.0.2:20151, 10.0.0.3:20151]
        labels: {cell: prod}
  # Each target is a front end's berth.front.metrics.address. Remove this job if the cluster has no front end.
  - job_name: berth-front-end
    authorization: {credentials_file: berth-metrics.token}
    scheme: https
    tls_config: {ca_file: berth-ca.crt, server_name: berth.invalid}
    static_configs:
      - targets: [10.0.0.5:20112]
        labels: {cell: prod}
