import { kafka } from '../../../../src/stores/kafka/cluster/kafka.ts';
import { withLines } from '../../conformance/server.ts';
import { password, pem, type SecuredServer, type Security, user } from '../secured-server.ts';

const file = '/ordeal/kafka.properties';

const loginModule = (mechanism: string, name: string, options = ''): string =>
  `listener.name.client.${mechanism}.sasl.jaas.config=org.apache.kafka.common.security.${name} required ${options};`;

/** With TLS the broker offers PLAIN. Without, it offers both SCRAM mechanisms, and the user has only the weaker one. */
function properties({ password: hasLogin, tls, clientCertificate }: Security, address: string): string[] {
  const protocol = `${hasLogin ? 'SASL_' : ''}${tls ? 'SSL' : 'PLAINTEXT'}`;
  return [
    'listeners=CLIENT://:9092,CONTROLLER://:9093,PLAINTEXT://:9094',
    `advertised.listeners=CLIENT://${address}:9092,PLAINTEXT://${address}:9094`,
    `listener.security.protocol.map=CLIENT:${protocol},CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT`,
    `sasl.enabled.mechanisms=${tls ? 'PLAIN' : 'SCRAM-SHA-256,SCRAM-SHA-512'}`,
    loginModule('plain', 'plain.PlainLoginModule', `user_${user}="${password}"`),
    loginModule('scram-sha-256', 'scram.ScramLoginModule'),
    loginModule('scram-sha-512', 'scram.ScramLoginModule'),
    'ssl.keystore.type=PEM',
    `ssl.keystore.location=${pem.both}`,
    'ssl.truststore.type=PEM',
    `ssl.truststore.location=${pem.ca}`,
    `listener.name.client.ssl.client.auth=${clientCertificate ? 'required' : 'none'}`,
  ];
}

const withScramUser = `java kafka.tools.StorageTool format -c ${file} -t b3JkZWFsLW9yZGVhbC1vcg \
  --add-scram 'SCRAM-SHA-256=[name=${user},password=${password}]' && exec java kafka.Kafka ${file}`;

export const server: SecuredServer = {
  store: kafka,
  database: 'shop.orders',
  configure: security => (builtIn, context) => {
    const add = properties(security, context.node.peerAddress);
    return {
      ...withLines(file, { remove: /^(listener|advertised|broker\.)/, add })(builtIn, context),
      ...(!security.tls && { entrypoint: ['sh', '-c', withScramUser] }),
    };
  },
};
