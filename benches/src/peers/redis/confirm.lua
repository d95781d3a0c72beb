-- KEYS: hold, booking; the name of the booking is its idempotency key. Returns 1, or 0 without a hold.
local hold = redis.call('GETDEL', KEYS[1])
if not hold then return redis.call('EXISTS', KEYS[2]) end
local at, nights, room_type = struct.unpack('<I4I4s', hold)
local before, after, total = redis.call('GETRANGE', room_type, at, at + nights * 16 - 1), {}, 0
for night = 1, nights do
  local rooms, price, held, sold = struct.unpack('<I4I4I4I4', before, night * 16 - 15)
  after[night] = struct.pack('<I4I4I4I4', rooms, price, held - 1, sold + 1)
  total = total + price
end
redis.call('SETRANGE', room_type, at, table.concat(after))
redis.call('ZREM', 'expiry', KEYS[1])
redis.call('SET', KEYS[2], hold .. struct.pack('<I4s', total, 'Somchai Jaidee'))
return 1
