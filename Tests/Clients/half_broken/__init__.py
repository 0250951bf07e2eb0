"""Stores on machines that are half broken: the faults, a checked workload, a comparison with Sentinel, and a soak test."""
