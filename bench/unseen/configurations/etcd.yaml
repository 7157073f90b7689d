system: etcd
settings: {image: 'unseen/etcd:3.4.3'}
