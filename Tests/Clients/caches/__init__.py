"""Measurements of databases that evict: scripts/measure-cache, and its short form in test_caches.py."""
