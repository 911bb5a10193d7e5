# The image has Node.js. `tests/programs/clusters/images.py node FILE` builds it.
x-service: &service
  image: shop:1
  command: node /shop.js
  environment:
    BUG: ${BUG:-}
  volumes:
    - ./shop.js:/shop.js:ro

services:
  shop: *service
  payments: *service
