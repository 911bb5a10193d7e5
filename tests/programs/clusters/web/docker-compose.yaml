x-shop: &shop
  image: orders:1
  user: shop
  read_only: true
  tmpfs: /tmp
  environment:
    DATABASE_URL: postgresql://shop:secret@db/shop
    REDIS_URL: redis://queue:6379/0
    BUG: ${BUG:-}

services:
  proxy:
    image: nginx:1
    restart: unless-stopped
    ports:
      - "8080:80"
      - "8443:443"
    volumes:
      - ./nginx.conf:/etc/nginx/nginx.conf:ro
      - ./certs:/etc/nginx/certs:ro
    depends_on:
      api:
        condition: service_healthy

  api:
    <<: *shop
    command: gunicorn --bind 0.0.0.0:8000 --workers 2 --access-logfile - api:app
    restart: unless-stopped
    healthcheck:
      test: ["CMD", "curl", "-fsS", "http://localhost:8000/health"]
      interval: 5s
      retries: 10
    depends_on: &ready
      migrate:
        condition: service_completed_successfully
      queue:
        condition: service_healthy

  worker:
    <<: *shop
    command: python3 worker.py
    restart: unless-stopped
    depends_on: *ready

  migrate:
    <<: *shop
    command: python3 migrate.py
    depends_on:
      db:
        condition: service_healthy

  db:
    image: postgres:15
    restart: unless-stopped
    shm_size: 128m
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD: secret
    volumes:
      - db-data:/var/lib/postgresql/data
    healthcheck:
      test: ["CMD", "pg_isready", "-h", "localhost", "-U", "shop"]
      interval: 2s
      retries: 30

  queue:
    image: redis:7
    command: redis-server --appendonly yes --protected-mode no
    restart: unless-stopped
    volumes:
      - queue-data:/data
    healthcheck:
      test: ["CMD", "redis-cli", "ping"]
      interval: 2s
      retries: 30

volumes:
  db-data:
  queue-data:
