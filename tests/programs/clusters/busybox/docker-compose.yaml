services:
  store:
    image: busybox-store:1
    environment: ["SYNC=${SYNC:-sync}"]
    volumes: [/data]
  client:
    image: busybox-client:1
    depends_on:
      store: {condition: service_healthy}
