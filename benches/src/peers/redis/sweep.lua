-- Gives back the rooms of expired holds. ARGV: the time, and the most holds. Returns their number and their nights.
local due = redis.call('ZRANGE', 'expiry', '-inf', ARGV[1], 'BYSCORE', 'LIMIT', 0, ARGV[2])
if #due == 0 then return '0 0' end
local freed = 0
for _, hold in ipairs(redis.call('MGET', unpack(due))) do
  local at, nights, room_type = struct.unpack('<I4I4s', hold)
  local before, after = redis.call('GETRANGE', room_type, at, at + nights * 16 - 1), {}
  for night = 1, nights do
    local rooms, price, held, sold = struct.unpack('<I4I4I4I4', before, night * 16 - 15)
    after[night] = struct.pack('<I4I4I4I4', rooms, price, held - 1, sold)
  end
  redis.call('SETRANGE', room_type, at, table.concat(after))
  freed = freed + nights
end
redis.call('DEL', unpack(due))
redis.call('ZREMRANGEBYRANK', 'expiry', 0, #due - 1)
return #due .. ' ' .. freed
