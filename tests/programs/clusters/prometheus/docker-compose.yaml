name: prometheus
services:
  prometheus:
    image: prometheus:2
    command: --config.file /prometheus.yml --storage.tsdb.path /data
    volumes: [/data, "./prometheus.yml:/prometheus.yml:ro"]
