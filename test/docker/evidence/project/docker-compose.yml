services:
  store:
    build: image
    command: python3 -u /store.py
    volumes: [./store.py:/store.py:ro]
    environment:
      API_TOKEN: ${API_TOKEN}
      ADMIN_PASSWORD: spelled-out-42
