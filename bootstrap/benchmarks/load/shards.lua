-- Sends requests for random keys below some prefixes: wrk ... -s shards.lua URL -- KIND KEYS PREFIX... KIND is PUT or
-- GET.
dofile("bootstrap/benchmarks/load/cluster.lua") -- prints the figures
local kind, keys, prefixes
local value = string.rep("x", 100)
init = function(arguments)
  kind, keys, prefixes = arguments[1], tonumber(arguments[2]), { unpack(arguments, 3) }
end
request = function()
  local number = math.random(keys) - 1
  return wrk.format(kind, "/keys/" .. prefixes[math.random(#prefixes)] .. number, nil, kind == "PUT" and value or nil)
end
