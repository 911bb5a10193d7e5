x-redis: &redis
  image: redis:7
  healthcheck: {test: redis-cli ping | grep -q PONG, interval: 1s, retries: 30}
services:
  primary:
    <<: *redis
    command: --appendonly yes --appendfsync always --protected-mode no
  replica:
    <<: *redis
    command: --replicaof primary 6379 --protected-mode no
    depends_on: [primary]
  client:
    image: redis-client:7
    depends_on:
      primary: {condition: service_healthy}
      replica: {condition: service_healthy}
