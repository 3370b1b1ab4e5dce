-- TPC-C's tables, population and transactions; one function for each, at READ COMMITTED with row locks.
-- The psql variable "scale" is the number of warehouses. As in Wholesale.cs there are no foreign keys.
create function rnd(lo int, hi int) returns int language sql as 'select lo + floor(random() * (hi - lo + 1))::int';
create function txt(lo int, hi int) returns text language sql
  as 'select left(repeat(md5(random()::text), 1 + hi / 32), rnd(lo, hi))';
create function brand() returns text language sql
  as $$select case when random() < 0.1 then txt(9, 21) || 'ORIGINAL' || txt(9, 21) else txt(26, 50) end$$;
create function skewed(mask int, lo int, hi int, c int) returns int language sql
  as 'select ((rnd(0, mask) | rnd(lo, hi)) + c) % (hi - lo + 1) + lo';
create function last_name(n int) returns text language plpgsql immutable as $$
declare s text[] := '{BAR,OUGHT,ABLE,PRI,PRES,ESE,ANTI,CALLY,ATION,EING}';
begin return s[n / 100 + 1] || s[n / 10 % 10 + 1] || s[n % 10 + 1]; end $$;

create table item as select i id, rnd(1, 10000) image, txt(14, 24) as name, rnd(100, 10000) * 0.01 price,
  brand() as data
  from generate_series(1, 100000) i;
create table warehouse as select w, txt(6, 10) as name, txt(10, 20) street1, txt(10, 20) street2, txt(10, 20) city,
  txt(2, 2) state, txt(9, 9) zip, rnd(0, 2000) * 0.0001 tax, 300000.00 ytd from generate_series(1, :scale) w;
create table district as select w, d, txt(6, 10) as name, txt(10, 20) street1, txt(10, 20) street2, txt(10, 20) city,
  txt(2, 2) state, txt(9, 9) zip, rnd(0, 2000) * 0.0001 tax, 30000.00 ytd, 3001 next_o
  from warehouse, generate_series(1, 10) d order by w, d;
create table stock with (fillfactor = 90) as select w, i, rnd(10, 100) quantity, txt(24, 24) d1, txt(24, 24) d2,
  txt(24, 24) d3, txt(24, 24) d4, txt(24, 24) d5, txt(24, 24) d6, txt(24, 24) d7, txt(24, 24) d8, txt(24, 24) d9,
  txt(24, 24) d10, 0 ytd, 0 order_count, 0 remote_count, brand() as data
  from generate_series(1, :scale) w, generate_series(1, 100000) i;
create table customer with (fillfactor = 90) as select w, d, c, txt(8, 16) as first, 'OE'::text middle,
  last_name(case when c <= 1000 then c - 1 else skewed(255, 0, 999, 157) end) as last, txt(10, 20) street1,
  txt(10, 20) street2, txt(10, 20) city, txt(2, 2) state, txt(9, 9) zip, txt(16, 16) phone, now() since,
  case when random() < 0.1 then 'BC' else 'GC' end credit, 50000.00 credit_limit, rnd(0, 5000) * 0.0001 discount,
  -10.00 balance, 10.00 ytd_payment, 1 payment_count, 0 delivery_count, txt(300, 500) as data
  from district, generate_series(1, 3000) c order by w, d, c;
create table history as select w cw, d cd, c, w, d, now() as date, 10.00 amount, txt(12, 24) as data from customer;
create table orders as select w, d, o, c, now() entry_date, case when o < 2101 then rnd(1, 10) end carrier,
  rnd(5, 15) line_count, true all_local
  from (select w, d, c, row_number() over (partition by w, d order by random())::int o from customer) shuffled;
create table new_order as select w, d, o from orders where carrier is null;
create table order_line as select w, d, o, n, rnd(1, 100000) i, w supply_w,
  case when o < 2101 then now() end delivery_date,
  5 quantity, case when o < 2101 then 0.00 else rnd(1, 999999) * 0.01 end amount, txt(24, 24) info
  from orders, generate_series(1, line_count) n;

alter table item add primary key (id);
alter table warehouse add primary key (w);
alter table district add primary key (w, d);
alter table stock add primary key (w, i);
alter table customer add primary key (w, d, c);
alter table orders add primary key (w, d, o);
alter table new_order add primary key (w, d, o);
alter table order_line add primary key (w, d, o, n);
create index on customer (w, d, last, first, c);
create index on orders (w, d, c, o);

create function place(pw int, pd int, pc int, items int[], suppliers int[], quantities int[]) returns record
language plpgsql as $$
declare head record; po int; d_tax numeric; it item; s record; total numeric := 0; lines text[] := '{}';
begin
  select tax, last, credit, discount into head from warehouse join customer using (w) where (w, d, c) = (pw, pd, pc);
  update district set next_o = next_o + 1 where (w, d) = (pw, pd) returning next_o - 1, tax into po, d_tax;
  insert into orders values (pw, pd, po, pc, now(), null, cardinality(items), pw = all (suppliers));
  insert into new_order values (pw, pd, po);
  for k in 1 .. cardinality(items) loop
    select * into strict it from item where item.id = items[k];
    update stock set quantity = quantity - quantities[k] + case when quantity >= quantities[k] + 10 then 0 else 91 end,
        ytd = ytd + quantities[k], order_count = order_count + 1,
          remote_count = remote_count + (suppliers[k] <> pw)::int
      where (w, i) = (suppliers[k], items[k])
      returning quantity, data, case pd when 1 then d1 when 2 then d2 when 3 then d3 when 4 then d4 when 5 then d5
        when 6 then d6 when 7 then d7 when 8 then d8 when 9 then d9 else d10 end info into s;
    insert into order_line values (pw, pd, po, k, items[k], suppliers[k], null, quantities[k],
      quantities[k] * it.price, s.info);
    total := total + quantities[k] * it.price;
    lines := lines || concat_ws(' ', it.name, s.quantity, it.data like '%ORIGINAL%' and s.data like '%ORIGINAL%',
      it.price, quantities[k] * it.price);
  end loop;
  return (po, now(), head.last, head.credit, head.discount, head.tax, d_tax,
    round(total * (1 - head.discount) * (1 + head.tax + d_tax), 2), lines);
end $$;

-- The lines are sorted, which avoids deadlocks.
create function new_order(pw int, pd int, scale int) returns record language plpgsql as $$
declare items int[]; suppliers int[]; quantities int[]; count int := rnd(5, 15);
begin
  select array_agg(i), array_agg(s), array_agg(q) into items, suppliers, quantities from (
    select skewed(8191, 1, 100000, 5987) i, rnd(1, 10) q,
      case when random() < 0.01 then (pw - 1 + rnd(1, scale - 1)) % scale + 1 else pw end s
    from generate_series(1, count) order by i, s) lines;
  if random() >= 0.01 then return place(pw, pd, skewed(1023, 1, 3000, 259), items, suppliers, quantities); end if;
  items[count] := 100001;
  begin
    return place(pw, pd, skewed(1023, 1, 3000, 259), items, suppliers, quantities);
  exception when no_data_found then return null;
  end;
end $$;

create function pick_customer(pw int, pd int) returns int language plpgsql as $$
declare ids int[]; wanted text;
begin
  if random() >= 0.6 then return skewed(1023, 1, 3000, 259); end if;
  wanted := last_name(skewed(255, 0, 999, 223));
  ids := array(select c from customer where (w, d, last) = (pw, pd, wanted) order by first);
  return ids[(cardinality(ids) + 1) / 2];
end $$;

-- The warehouse is the hottest row, so it is locked last.
create function payment(pw int, pd int, scale int) returns record language plpgsql as $$
declare pcw int := pw; pcd int := pd; pc int; paid numeric := rnd(100, 500000) * 0.01; wh warehouse;
  di district; cu customer;
begin
  if random() < 0.15 then pcw := (pw - 1 + rnd(1, scale - 1)) % scale + 1; pcd := rnd(1, 10); end if;
  pc := pick_customer(pcw, pcd);
  update customer set balance = balance - paid, ytd_payment = ytd_payment + paid, payment_count = payment_count + 1,
      data = case credit when 'BC' then left(concat_ws(' ', pc, pcd, pcw, pd, pw, paid, data), 500) else data end
    where (w, d, c) = (pcw, pcd, pc) returning * into cu;
  update district set ytd = ytd + paid where (w, d) = (pw, pd) returning * into di;
  update warehouse set ytd = ytd + paid where w = pw returning * into wh;
  insert into history values (pcw, pcd, pc, pw, pd, now(), paid, wh.name || '    ' || di.name);
  cu.data := case cu.credit when 'BC' then left(cu.data, 200) else '' end;
  return (wh, di, cu, now());
end $$;

create function delivery(pw int, pcarrier int) returns int[] language plpgsql as $$
declare id int; pc int; total numeric; delivered int[] := '{}';
begin
  for pd in 1 .. 10 loop
    select o into id from new_order where (w, d) = (pw, pd) order by o limit 1 for update;
    delivered := delivered || id;
    continue when id is null;
    delete from new_order where (w, d, o) = (pw, pd, id);
    update orders set carrier = pcarrier where (w, d, o) = (pw, pd, id) returning c into pc;
    with lines as (update order_line set delivery_date = now() where (w, d, o) = (pw, pd, id) returning amount)
      select sum(amount) into total from lines;
    update customer set balance = balance + total, delivery_count = delivery_count + 1 where (w, d, c) = (pw, pd, pc);
  end loop;
  return delivered;
end $$;

create function order_status(pw int, pd int) returns record language plpgsql as $$
declare pc int := pick_customer(pw, pd); cu record; newest orders;
begin
  select first, middle, last, balance into cu from customer where (w, d, c) = (pw, pd, pc);
  select * into newest from orders where (w, d, c) = (pw, pd, pc) order by o desc limit 1;
  return (cu, newest, array(select (i, supply_w, quantity, amount, delivery_date)::text from order_line
    where (w, d, o) = (pw, pd, newest.o)));
end $$;

create function stock_level(pw int, pd int, threshold int) returns int language plpgsql as $$
declare next int := (select next_o from district where (w, d) = (pw, pd));
begin
  return (select count(*) from stock where w = pw and quantity < threshold
    and i = any (array(select i from order_line where (w, d) = (pw, pd) and o >= next - 20 and o < next)));
end $$;
