services:
  db1:
    build: .
    environment: {PEERS: 'db2,db3'}
    expose: [8080]
    volumes: ['data1:/data']
  db2:
    build: .
    environment: {PEERS: 'db1,db3'}
    expose: [8080]
    volumes: ['data2:/data']
  db3:
    build: .
    environment: {PEERS: 'db1,db2'}
    expose: [8080]
    volumes: ['data3:/data']
volumes:
  data1:
  data2:
  data3:
