services:
  db:
    image: busybox
    command: nc -ll -p 5000 -e cat
    healthcheck: {test: netstat -ltn | grep :5000, interval: 1s}
  app:
    image: busybox
    command: sh /app.sh
    volumes: ["./app.sh:/app.sh"]
    depends_on:
      db: {condition: service_healthy}
  smoke:
    image: busybox
    command: sh -c 'wget -qO- http://app/status | grep -x connected || { echo "app has no database"; exit 1; }'
    depends_on: [app]
