-- Sends requests for random keys below some prefixes: wrk ... -s shards.lua URL -- KIND KEYS PREFIX... KIND is PUT, GET
-- or TXN. A transaction writes one key below the first prefix and one below the last.
dofile("bootstrap/benchmarks/load/cluster.lua") -- prints the figures
local kind, keys, prefixes
local value = string.rep("x", 100)
init = function(arguments)
  kind, keys, prefixes = arguments[1], tonumber(arguments[2]), { unpack(arguments, 3) }
end
local function put(key)
  return string.format('{"op":"put","key":"%s","value":"%s"}', key, value)
end
request = function()
  local number = math.random(keys) - 1
  if kind == "TXN" then
    local puts = put(prefixes[1] .. number) .. "," .. put(prefixes[#prefixes] .. (number + 1) % keys)
    return wrk.format("POST", "/txn", nil, '{"then":[' .. puts .. "]}")
  end
  return wrk.format(kind, "/keys/" .. prefixes[math.random(#prefixes)] .. number, nil, kind == "PUT" and value or nil)
end
