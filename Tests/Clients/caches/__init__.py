"""Measurements of databases that evict: scripts/bench cache, and its short form in test_caches.py."""
