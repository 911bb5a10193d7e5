x-app: &app
  image: bullmq:6.1.2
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
    command: node worker.js
  test:
    <<: *app
    command: node test.js
