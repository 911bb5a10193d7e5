x-app: &app
  image: celery:5
  user: app
  working_dir: /app
  volumes: ["./app:/app:ro"]
  depends_on:
    redis: {condition: service_healthy}

services:
  redis:
    image: redis:7
    command: redis-server --appendonly yes --protected-mode no
    healthcheck:
      test: [CMD, redis-cli, ping]
  worker:
    <<: *app
    command: python3 -m celery --app tasks worker --concurrency 1
  test:
    <<: *app
    command: python3 tasks.py
