services:
  db:
    image: postgres:15
    environment:
      POSTGRES_USER: bank
      POSTGRES_PASSWORD: secret
    volumes:
      - data:/var/lib/postgresql/data
      - ./init.sql:/docker-entrypoint-initdb.d/init.sql:ro
    healthcheck:
      test: ["CMD", "pg_isready", "-h", "db", "-U", "bank"]
      interval: 1s
      retries: 60
  client:
    image: postgres-client:15
    environment:
      PGHOST: db
      PGUSER: bank
      PGPASSWORD: secret
      PGCONNECT_TIMEOUT: 5
    depends_on:
      db:
        condition: service_healthy
volumes:
  data:
