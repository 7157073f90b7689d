system: nats
settings: {image: 'unseen/nats:2.12.9'}
