"""The exchanges of clients that the tests cannot install, transcribed from their sources.

A transcription sends its client's commands and checks the replies as that client does. Where the client would try again, it raises
OSError or ErrorReply. A reply that the client could not read fails an assertion, which ends the program. Threads, pools and the
clients' delays between attempts are left out, so the times say nothing about the real clients.
"""
