services:
  store:
    image: static-store:1
    volumes: [/data]
    restart: on-failure
  client:
    image: musl-client:1
    depends_on: [store]
