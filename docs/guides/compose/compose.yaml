services:
  ada: &server
    image: busybox
    command: httpd -f -h /server
    volumes: ["./server:/server"]
    environment: {OTHERS: bob cid}
    healthcheck:
      test: wget -qO- http://localhost/cgi-bin/read?health
      interval: 1s
  bob:
    <<: *server
    environment: {OTHERS: ada cid}
  cid:
    <<: *server
    environment: {OTHERS: ada bob}
  tests:
    image: busybox
    command: sleep infinity
    volumes: ["./tests:/opt/antithesis/test/v1/notes"]
    depends_on:
      ada: {condition: service_healthy}
      bob: {condition: service_healthy}
      cid: {condition: service_healthy}
