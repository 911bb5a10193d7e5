services:
  web: {image: busybox, command: httpd -f}
  tests:
    image: busybox
    command: sleep infinity
    volumes: ["./t:/opt/antithesis/test/v1/main"]
