x-server: &server
  image: zookeeper:3.8
  environment: &environment
    ZOO_SERVERS: server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181
    JVMFLAGS: -Xmx128m
services:
  zoo1:
    <<: *server
    environment: {<<: *environment, ZOO_MY_ID: 1}
  zoo2:
    <<: *server
    environment: {<<: *environment, ZOO_MY_ID: 2}
  zoo3:
    <<: *server
    environment: {<<: *environment, ZOO_MY_ID: 3}
  client:
    image: zookeeper-client:3.8
    depends_on: [zoo1, zoo2, zoo3]
