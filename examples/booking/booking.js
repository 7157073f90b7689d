/**
 * A small service that sells seats: POST /events/1/bookings {"name": "Ada", "seats": 2}.
 *
 * It has a race. Two requests at the same time read the same number of free seats, and the one that writes last wins. The tests do not
 * notice, but this does: npx ordeal record -- npm test
 */
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

export function bookingService(pool) {
  return createServer(async (request, response) => {
    const [, event] = /^\/events\/(\d+)\/bookings$/.exec(request.url) ?? [];
    const booking = event && request.method === 'POST' ? await book(pool, event, await json(request)) : null;
    response.writeHead(booking ? 201 : 409, { 'content-type': 'application/json' }).end(JSON.stringify(booking));
  });
}

/** Returns null when there are not enough seats. */
async function book(pool, event, { name, seats }) {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    const { rows } = await client.query('SELECT free FROM events WHERE id = $1', [event]);
    const free = rows[0].free - seats;
    if (free < 0) {
      await client.query('ROLLBACK');
      return null;
    }
    await takePayment();
    await client.query('UPDATE events SET free = $1 WHERE id = $2', [free, event]);
    const booked = await client.query('INSERT INTO bookings (event, name, seats) VALUES ($1, $2, $3) RETURNING *', [
      event,
      name,
      seats,
    ]);
    await client.query('COMMIT');
    return booked.rows[0];
  } finally {
    client.release();
  }
}

/** Stands for a request to a payment service. */
function takePayment() {
  return sleep(200);
}
