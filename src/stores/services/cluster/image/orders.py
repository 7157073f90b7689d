"""
Accepts orders, and has the stock service take from its shelves what was ordered.

    POST /orders   7                      202: the order is stored, and will be confirmed or cancelled
    GET  /orders                          [1, 2, -3, 7]: all that it has, and, negative, those that were cancelled
    PUT  /orders   {"order": 7, "state": "confirmed"}     from the stock service

An order is sent through the queue. With PUBLISH=outbox it is marked as sent only when the broker has confirmed it, and whatever is not marked
is sent again, so it may be sent twice. With PUBLISH=once it is sent once, and lost when the broker is away at that moment.
"""
import os
import threading
import time

import pika

from service import OUT_OF_REACH, QUEUE, queue, serve, sql

sql('CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY, state TEXT, sent INTEGER)')


def accept(order):
    sends_again = os.environ['PUBLISH'] == 'outbox'
    sql("INSERT INTO orders VALUES (?, 'accepted', ?)", order, 0 if sends_again else 1)
    if not sends_again:
        waiting.append(order)
    return 202, 'accepted'


def settle(change):
    sql('UPDATE orders SET state = ? WHERE id = ?', change['state'], change['order'])
    return 200, 'changed'


def stored(_):
    return 200, sorted(-order if state == 'cancelled' else order for order, state in sql('SELECT id, state FROM orders'))


waiting = []  # Orders that are sent once.


def publish():
    while True:
        try:
            channel = queue()
            channel.confirm_delivery()
            while True:
                for order in [waiting.pop(0) for _ in range(len(waiting))] + [order for order, in sql('SELECT id FROM orders WHERE NOT sent')]:
                    channel.basic_publish('', QUEUE, str(order), pika.BasicProperties(delivery_mode=2), mandatory=True)
                    sql('UPDATE orders SET sent = 1 WHERE id = ?', order)
                channel.connection.process_data_events(0.01)
        except OUT_OF_REACH as error:
            print(f'the queue is out of reach: {error!r}')
            time.sleep(0.1)


threading.Thread(target=publish, daemon=True).start()
serve({'POST /orders': accept, 'GET /orders': stored, 'PUT /orders': settle})
