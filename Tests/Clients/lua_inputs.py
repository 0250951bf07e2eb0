"""Random expressions for the libraries of scripts, well-formed and nearly so. Each function takes a `random.Random`."""
import json

ITEMS = r'a a b . . %a %d %s %w %W %p %u %L %x %c %z %. [ab] [^a] [a-c] [%d-] []] [^%s,] [a-%]]'.split()
ODD_ITEMS = '( ) () %1 %2 %0 %b() %baa %b %f[%w] %f[%z] %f ^ $ [ [^ ] % - \0'.split()
JSON_BITS = [*'{}[]:,"\\ -+.e0\0\n', 'null', 'tru', 'nan', '-Inf', '0x1f', r'\u', r'\ud800', r'\udc00', r'\u00e9', r'\/']
FIELDS = 'b B h H l L T i I i0 i1 I2 i3 I7 i8 I12 i16 f d x c c0 c3 s < > ! !2 !4'.split() * 3 + [' ', '!3', 'q', '=']


def literal(data):
    return '"' + ''.join(f'\\{byte}' for byte in (data.encode() if isinstance(data, str) else data)) + '"'


def some(random, choices, most): return random.choices(choices, k=random.randint(0, most))


def number(random):
    edge = random.choice([-1, 1]) * 2 ** random.choice([0, 5, 7, 8, 15, 16, 31, 32, 47, 53, 62]) + random.randint(-1, 1)
    return random.choice([edge, edge, edge / 4, random.randint(0, 9), random.random() * 10 ** random.randint(-20, 18)])


def value(random, depth=3):
    match random.randrange(6 if depth else 3):
        case 0: return str(number(random))
        case 1: return literal(random.randbytes(random.choice([0, 1, 3, 31, 32, 255, 256])))
        case 2: return random.choice(['true', 'false', 'nil', 'cjson.null', '{}'] * 5 + ['1/0', '-1/0', 'type'])
        case 3: return '{' + ','.join(value(random, 0) for _ in range(random.randint(14, 17))) + '}'
        case 4: return '{' + ','.join(value(random, depth - 1) for _ in range(random.randint(1, 3))) + '}'
    keys = some(random, ['1', '2', '3', '12', '0', '1.5', '"a"', '"name"', '"id"', '""'] * 3 + ['true'], 4)
    return '{' + ','.join(f'[{key}]={value(random, depth - 1)}' for key in dict.fromkeys(keys)) + '}'


def document(random, depth=3):
    match random.randrange(5 if depth else 3):
        case 0: return number(random)
        case 1: return ''.join(some(random, 'ab"\\/\n\b\0é€😀', 5))
        case 2: return random.choice([True, False, None])
        case 3: return [document(random, depth - 1) for _ in range(random.randint(0, 3))]
    return {key: document(random, depth - 1) for key in some(random, 'abé\t', 3)}


def cjson(random):
    text = json.dumps(document(random), ensure_ascii=random.random() < 0.7, indent=random.choice([None, 1]))
    for bit in some(random, JSON_BITS, 2):
        at = random.randint(0, len(text))
        text = text[:at] + bit + text[at + random.randint(0, 2):]
    setting = random.choice([
        'encode_keep_buffer(false)', 'encode_sparse_array(true)', 'encode_sparse_array(false, 0)', 'encode_max_depth(2)',
        'encode_invalid_numbers(true)', 'encode_invalid_numbers("null")', 'encode_number_precision(3)', 'decode_max_depth(2)',
        'decode_invalid_numbers(false)'])
    library = random.choice(['cjson', f'(function(j) j.{setting} return j end)(cjson.new())'])
    return random.choice([f'{library}.encode({value(random)})', f'{library}.decode({literal(text)})'])


def cmsgpack(random):
    packed = f'cmsgpack.pack({value(random)}, {value(random)})'
    noise = literal(bytes(some(random, [0, 1, 2, 0x81, 0x92, 0xa1, 0xff] * 6 + list(range(0xc0, 0xe0)), 14)))
    return random.choice([
        packed, f'cmsgpack.unpack({packed})', f'cmsgpack.unpack_one({packed})', f'cmsgpack.unpack({noise})',
        f'cmsgpack.unpack_limit({noise}, {random.randint(0, 2)}, {random.randint(0, 2)})'])


def struct(random):
    fields = literal(''.join(some(random, FIELDS, 5)))
    values = ''.join(f', {number(random)}' for _ in range(random.randint(3, 5)))
    data = literal(bytes(some(random, [0, 1, 2, 65, 127, 128, 255], 50)))
    return random.choice(
        [f'struct.pack({fields}{values})', f'struct.size({fields})', f'struct.unpack({fields}, {data}, {random.randint(1, 3)})'])


def pattern(random, depth=2):
    def part():
        if random.random() < 0.15: return random.choice(ODD_ITEMS)
        if depth and random.random() < 0.3: return f'({pattern(random, depth - 1)})'
        return random.choice(ITEMS) + random.choice(['', '*', '+', '-', '?'])
    return ''.join(part() for _ in range(random.randint(0, 3)))


def patterns(random):
    whole = random.choice(['', '', '^']) + pattern(random) + random.choice(['', '', '', '$', '%1'])
    both = literal(''.join(some(random, 'aaaabbcA1 ,()]-^\0é', 12))) + ', ' + literal(whole)
    template = literal(''.join(some(random, ['x', '%0', '%1', '%2', '%%', '%'], 3)))
    replacement = random.choice([template, template, 'show', '{a = 1, b = false, "c"}'])
    return random.choice([
        f'string.find({both})', f'string.find({both}, {random.randint(-14, 14)}, {random.choice(["true", "nil"])})',
        f'string.match({both}, {random.randint(-3, 3)})', f'string.gsub({both}, {replacement}, {random.choice(["nil", 2])})',
        f'(function(t) for a, b in string.gmatch({both}) do t[#t + 1] = {{a, b}} end return t end)({{}})'])
