services:
  app:
    image: shop:1
    user: "1000"
    environment: [DATABASE=db]
    depends_on:
      db: {condition: service_healthy}
    healthcheck:
      test: [CMD, node, -e, "fetch('http://localhost:3000/').then((reply) => process.exit(reply.ok ? 0 : 1), () => process.exit(1))"]
      interval: 2s
      retries: 20
  db:
    image: redis:7
    command: redis-server --appendonly yes --appendfsync always --protected-mode no
    healthcheck: {test: redis-cli ping | grep -q PONG, interval: 1s, retries: 30}
  client:
    image: shop-client:1
    depends_on:
      app: {condition: service_healthy}
