# A Prometheus configuration for one Floe cluster. See docs/operating/monitor.md.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # The alert rules look for jobs with "floe" in their name.
  - job_name: floe
    static_configs:
      # The --http address of every node. For another cluster, add an entry with another label.
      - targets: ["127.0.0.1:9640"]
        labels:
          cluster: main
