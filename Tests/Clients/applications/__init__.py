"""What applications do with libraries that were written for Redis: a module for each library. None of them is changed, or
told more about the server than its address and the database."""
from . import with_aiocache, with_django, with_dogpile, with_fastapi, with_flask_limiter, with_pottery, with_redis_py  # noqa: F401
