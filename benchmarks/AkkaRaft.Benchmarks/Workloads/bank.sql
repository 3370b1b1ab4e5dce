-- pgbench's tables, but with random text as the accounts' filler.
-- The psql variable "scale" is the number of branches.
create table branches as select bid, 0 bbalance, null::char(88) filler from generate_series(1, :scale) bid;
create table tellers as select tid, (tid - 1) / 10 + 1 bid, 0 tbalance, null::char(84) filler
  from generate_series(1, 10 * :scale) tid;
create table accounts as select aid, (aid - 1) / 100000 + 1 bid, 0 abalance,
  left(replace(encode(sha512(int4send(aid)), 'base64'), E'\n', ''), 84)::char(84) filler
  from generate_series(1, 100000 * :scale) aid;
create table history (tid int, bid int, aid int, delta int, mtime timestamp, filler char(22));
alter table branches add primary key (bid);
alter table tellers add primary key (tid);
alter table accounts add primary key (aid);

-- pgbench's built-in transaction as one function.
create function deposit(account int, teller int, branch int, amount int) returns int language plpgsql as $$
declare balance int;
begin
  update accounts set abalance = abalance + amount where aid = account returning abalance into balance;
  insert into history (tid, bid, aid, delta, mtime) values (teller, branch, account, amount, now());
  update tellers set tbalance = tbalance + amount where tid = teller;
  update branches set bbalance = bbalance + amount where bid = branch;
  return balance;
end $$;
