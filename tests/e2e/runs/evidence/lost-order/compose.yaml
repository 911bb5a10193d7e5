# front takes an order and passes it to store, and says "saved" whatever becomes of that.
services:
  front:
    image: busybox
    command: httpd -f -h /www
    volumes: ["./front:/www/cgi-bin"]
  store:
    image: busybox
    command: httpd -f -h /www
    volumes: ["./store-cgi:/www/cgi-bin", "/tmp"]
