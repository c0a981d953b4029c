# Prometheus scrapes every daemon of the members file.
rule_files: [../prometheus.rules.yml]
alerting:
  alertmanagers:
    - static_configs: [{targets: ["monitor.example.com:9093"]}]
scrape_configs:
  - job_name: situationd
    file_sd_configs: [{files: [members.yaml]}]
    basic_auth: {username: prometheus, password_file: prometheus.password}
    scheme: https
    tls_config: {ca_file: ca.pem}
