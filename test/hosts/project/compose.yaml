# Like most stores with a conf.d folder, this one also starts without its settings.
services:
  n1:
    image: ${STORE_IMAGE}
    volumes: ['./conf.d:/conf.d:ro', ./start.sh:/start.sh]
    command: [/start.sh]
