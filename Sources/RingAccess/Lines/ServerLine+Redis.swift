import TorcConsole
import TorcModel
import TorcProtocol
import TorcSnapshot

extension ServerLine {
    package func readReply() throws(CLIError) -> RedisReply {
        guard let reply = try RedisReply.read(line: readLine, bytes: read) else {
            throw .refused("\(address) does not speak the protocol of Redis; check the port, and whether it needs TLS")
        }
        return reply
    }

    package func post(_ requests: [RedisRequest]) { post(requests.reduce(into: []) { $0 += $1.bytes }) }

    package func ask(_ request: RedisRequest) throws(CLIError) -> RedisReply {
        try send(request.bytes)
        return try readReply()
    }
}
