name: redis-cluster
x-member: &member
  image: redis:7
  command: --cluster-enabled yes --protected-mode no
services:
  redis0: *member
  redis1: *member
  redis2: *member
