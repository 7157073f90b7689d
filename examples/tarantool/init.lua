-- A master and two replicas. A write is acknowledged once two of the three have logged it.
local master = 'tt1'
local name = os.getenv('HOSTNAME')

require('fio').mktree('/data')
box.cfg({
  listen = 3301,
  replication = {'tt1:3301', 'tt2:3301', 'tt3:3301'},
  read_only = name ~= master,
  replication_connect_quorum = 2,
  replication_synchro_quorum = 2,
  replication_synchro_timeout = 0.5,
  wal_mode = 'fsync',
  work_dir = '/data',
  memtx_memory = 64 * 1024 * 1024,
  feedback_enabled = false,
})

box.once('schema', function()
  box.schema.user.grant('guest', 'super')
  for _, space in ipairs({'kv', 'barrier'}) do
    box.schema.space.create(space, {is_sync = true}):create_index('primary', {parts = {1, 'string'}})
  end
end)

local function require_master()
  if name ~= master then box.error({code = 1000, reason = master .. ':3301'}) end
end

-- This version shows a write before it has its quorum, and may then roll it back. Transactions are confirmed in order,
-- so what was read is safe once a later write is confirmed.
local function confirm()
  if os.getenv('READS') == 'confirmed' then box.space.barrier:replace({'read'}) end
end

local function value_of(key)
  local row = box.space.kv:get(key)
  return row and row[2]
end

function read(key)
  require_master()
  local value = value_of(key)
  confirm()
  return value or box.NULL
end

function write(key, value)
  require_master()
  box.space.kv:replace({key, value})
  return true
end

function cas(key, expected, value)
  require_master()
  if value_of(key) == expected then return write(key, value) end
  confirm()
  return false
end

function leads()
  return name == master
end
