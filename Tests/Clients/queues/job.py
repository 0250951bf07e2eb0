"""What the processes of an application share. They keep their records in files, which no fault of the store can touch."""
import os

URL = os.environ['QUEUE_URL']
# After which a job that was taken and not finished is given out again, where a library lets one choose. Longer than any fault.
REDELIVERY_SECONDS = 15


def note(record, number):
    with open(record, 'a') as file: file.write(f'{number}\n')


def run(number): note('ran', int(number))
