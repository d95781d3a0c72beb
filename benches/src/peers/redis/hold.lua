-- A room type is one string: allotment, price, held and sold of each night, as 32-bit numbers.
-- KEYS: room type, hold. ARGV: first night, nights, expiry. Returns 1, or 0 if a night is sold out.
local nights, at = tonumber(ARGV[2]), ARGV[1] * 16
local before, after = redis.call('GETRANGE', KEYS[1], at, at + nights * 16 - 1), {}
for night = 1, nights do
  local rooms, price, held, sold = struct.unpack('<I4I4I4I4', before, night * 16 - 15)
  if held + sold >= rooms then return 0 end
  after[night] = struct.pack('<I4I4I4I4', rooms, price, held + 1, sold)
end
redis.call('SETRANGE', KEYS[1], at, table.concat(after))
redis.call('SET', KEYS[2], struct.pack('<I4I4s', at, nights, KEYS[1]))
redis.call('ZADD', 'expiry', ARGV[3], KEYS[2])
return 1
