"""
Takes from the shelves what was ordered, and tells the order service.

    GET  /orders     [1, 2, -3, 7]: those for which something was taken, and, negative, those that were refused
    POST /orders  7  passed on to the order service

A message is acknowledged when the order service knows what became of the order. When that cannot be told, the broker delivers the message
again. With CONSUMER=idempotent, an order that is known already is not carried out a second time; with CONSUMER=naive it is.
"""
import os
import threading
import time

from service import OUT_OF_REACH, QUEUE, queue, request, serve, sql

ORDERS = os.environ['ORDERS']
IS_IDEMPOTENT = os.environ['CONSUMER'] == 'idempotent'

sql('CREATE TABLE IF NOT EXISTS taken (step INTEGER PRIMARY KEY AUTOINCREMENT, ordered INTEGER, amount INTEGER)')
sql('CREATE INDEX IF NOT EXISTS by_order ON taken (ordered)')


def is_sold_out(order):
    return order % 10 == 0


def handle(order):
    """What is ordered is taken in a transaction of this service, which the order service can neither see nor undo."""
    amount = 0 if is_sold_out(order) else 1
    known = 'WHERE NOT EXISTS (SELECT 1 FROM taken WHERE ordered = ?1)' if IS_IDEMPOTENT else ''
    sql(f'INSERT INTO taken (ordered, amount) SELECT ?1, ?2 {known}', order, amount)
    state = 'confirmed' if amount else 'cancelled'
    status, answer = request(ORDERS, 'PUT', '/orders', {'order': order, 'state': state})
    if status != 200:
        raise OSError(answer)


def consume():
    while True:
        try:
            channel = queue()
            channel.basic_qos(prefetch_count=10)
            for method, _, body in channel.consume(QUEUE):
                handle(int(body))
                channel.basic_ack(method.delivery_tag)
        # Whatever was not acknowledged is delivered again.
        except OUT_OF_REACH as error:
            print(f'the queue or the order service is out of reach: {error!r}')
            time.sleep(0.1)


def taken(_):
    return 200, sorted(order if amount else -order for order, amount in sql('SELECT ordered, amount FROM taken'))


def pass_on(order):
    try:
        return request(ORDERS, 'POST', '/orders', order)
    except ConnectionRefusedError:
        return 503, 'the order service is not there'


threading.Thread(target=consume, daemon=True).start()
serve({'GET /orders': taken, 'POST /orders': pass_on})
