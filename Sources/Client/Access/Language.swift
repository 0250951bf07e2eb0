/// What a connection speaks. Its first request decides that for good, so the login is in it too.
package enum Language { case json, resp, http }
