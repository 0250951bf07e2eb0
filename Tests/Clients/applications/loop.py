"""One event loop for the libraries that need one."""
import asyncio
import threading

_loop = asyncio.new_event_loop()
threading.Thread(target=_loop.run_forever, daemon=True).start()


def wait(coroutine): return asyncio.run_coroutine_threadsafe(coroutine, _loop).result()
