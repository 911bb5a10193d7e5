x-nats: &nats
  image: nats:2
  volumes: [/data]
services:
  nats1:
    <<: *nats
    command: --name nats1 --cluster_name c --cluster nats://0.0.0.0:6222 --routes nats://nats2:6222,nats://nats3:6222 --js --sd /data
  nats2:
    <<: *nats
    command: --name nats2 --cluster_name c --cluster nats://0.0.0.0:6222 --routes nats://nats1:6222,nats://nats3:6222 --js --sd /data
  nats3:
    <<: *nats
    command: --name nats3 --cluster_name c --cluster nats://0.0.0.0:6222 --routes nats://nats1:6222,nats://nats2:6222 --js --sd /data
  client:
    image: nats-client:2
    depends_on: [nats1, nats2, nats3]
