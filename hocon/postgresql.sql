-- AkkaRaft's PostgreSQL schema (postgresql.conf), for users without CREATE rights. Run it once as the database owner:
--
--     psql --set ON_ERROR_STOP=1 --dbname raft --file postgresql.sql
--
-- Then grant the nodes' user access: GRANT SELECT, INSERT, UPDATE, DELETE ON journal, snapshot TO raft;
-- These are the tables of Akka.Persistence.Sql. Keep the unique constraint on journal: it prevents two processes from
-- writing one node's journal.

BEGIN;

CREATE TABLE IF NOT EXISTS journal
(
    ordering        bigint GENERATED ALWAYS AS IDENTITY NOT NULL,
    created         bigint  NOT NULL,
    deleted         boolean NOT NULL,
    persistence_id  text    NOT NULL,
    sequence_number bigint  NOT NULL,
    message         bytea   NOT NULL,
    tags            text,
    manifest        text,
    identifier      int,
    writer_uuid     text,

    CONSTRAINT "PK_journal" PRIMARY KEY (ordering),
    CONSTRAINT journal_uq UNIQUE (persistence_id, sequence_number)
);

CREATE INDEX IF NOT EXISTS journal_created_idx ON journal (created);
CREATE INDEX IF NOT EXISTS journal_sequence_number_idx ON journal (sequence_number);

CREATE TABLE IF NOT EXISTS snapshot
(
    persistence_id  text   NOT NULL,
    sequence_number bigint NOT NULL,
    created         bigint NOT NULL,
    snapshot        bytea,
    manifest        text,
    serializer_id   int,

    CONSTRAINT "PK_snapshot" PRIMARY KEY (persistence_id, sequence_number)
);

CREATE INDEX IF NOT EXISTS snapshot_sequence_number_idx ON snapshot (sequence_number);
CREATE INDEX IF NOT EXISTS snapshot_created_idx ON snapshot (created);

COMMIT;
