/**
 * With which errors MySQL, MariaDB and Galera refuse a statement or a COMMIT so that nothing has happened and nothing will, provided
 * that the transaction is then rolled back: some of these errors leave it open.
 *
 * How it can mislead: an error during COMMIT (1180) sounds definite, but a node of Galera answers so as well when it does not know what
 * became of the transaction on the others.
 *
 * Sources: the list of error codes in MariaDB's manual. Those marked "(seen)" were provoked.
 */

const refusals = [
  { number: 1020, meaning: 'the row has changed since the transaction began (seen)' },
  { number: 1040, meaning: 'there are too many connections' },
  { number: 1044, meaning: 'the user may not use this database' },
  { number: 1045, meaning: 'the user is not known, or the password is wrong' },
  { number: 1047, meaning: 'the node is not part of the cluster, and executes nothing (seen)' },
  { number: 1049, meaning: 'there is no such database' },
  { number: 1062, meaning: 'a unique key has the value already (seen)' },
  { number: 1064, meaning: 'the statement is wrong' },
  { number: 1114, meaning: 'there is no room for the table' },
  { number: 1146, meaning: 'there is no such table' },
  { number: 1205, meaning: 'a lock was not free in time (seen)' },
  { number: 1213, meaning: 'a deadlock, or with Galera a conflict with another node, also at COMMIT (seen)' },
  { number: 1290, meaning: 'the server only reads' },
  { number: 1792, meaning: 'the transaction only reads' },
];

/** Whether an error with this number proves that nothing happened. One that is not in the table proves nothing. */
export function isDefinite(number: number | undefined): boolean {
  return refusals.some(known => known.number === number);
}
