services:
  mq:
    image: rabbitmq:3
    environment: {RABBITMQ_DEFAULT_USER: app, RABBITMQ_DEFAULT_PASS: secret}
    healthcheck: {test: [CMD, bash, -c, "exec 3<>/dev/tcp/localhost/5672"], interval: 1s, retries: 120}
  client:
    image: rabbitmq-client:3
    environment: {BUG: "${BUG:-}"}
    depends_on:
      mq: {condition: service_healthy}
