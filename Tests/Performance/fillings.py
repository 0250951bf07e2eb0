"""Commands that put the elements of a range of numbers into the collection KEY."""
import base64
import random

KEY, FIELD_BYTES = b'large', 1024
NOISE_BYTES = 1 << 22
NOISE = base64.b64encode(random.Random(1).randbytes(NOISE_BYTES))


def member(number): return b'member:%09d' % number


def score(number):
    """In no order."""
    return b'%d' % (number * 2_654_435_761 % 2 ** 32)


def text(number, size):
    start = number * 1_000_003 % NOISE_BYTES
    return NOISE[start:start + size]


def batched(verb, numbers, batch, words):
    for at in range(0, len(numbers), batch): yield [verb, KEY, *(word for number in numbers[at:at + batch] for word in words(number))]


def sorted_set(numbers): return batched(b'ZADD', numbers, 50, lambda number: (score(number), member(number)))


def queue(numbers): return batched(b'RPUSH', numbers, 50, lambda number: (text(number, 100),))


def large_hash(numbers): return batched(b'HSET', numbers, 20, lambda number: (member(number), text(number, FIELD_BYTES)))


def small_hashes(numbers):
    """Each under a key of its own."""
    for number in numbers:
        yield [b'HSET', b'session:%08d' % number, b'user', b'%d' % number, b'name', text(number, 12), b'token', text(number + 1, 32),
               b'seen', b'%d' % (1_800_000_000 + number), b'role', b'member']
