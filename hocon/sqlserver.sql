-- AkkaRaft's SQL Server schema (docs/databases.md), for users without CREATE rights. Run it once as the database owner:
--
--     sqlcmd -b -d raft -i sqlserver.sql
--
-- Then grant the nodes' user access: GRANT SELECT, INSERT, UPDATE, DELETE ON journal TO raft, and the same on snapshot.
-- These are the tables of Akka.Persistence.Sql. Keep the unique constraint on journal: it prevents two processes from
-- writing one node's journal.

SET XACT_ABORT ON;
BEGIN TRANSACTION;

IF OBJECT_ID(N'journal', N'U') IS NULL
    CREATE TABLE journal
    (
        ordering        bigint IDENTITY NOT NULL,
        created         bigint          NOT NULL,
        deleted         bit             NOT NULL,
        persistence_id  nvarchar(255)   NOT NULL,
        sequence_number bigint          NOT NULL,
        message         varbinary(max)  NOT NULL,
        tags            nvarchar(100)   NULL,
        manifest        nvarchar(500)   NULL,
        identifier      int             NULL,
        writer_uuid     nvarchar(128)   NULL,

        CONSTRAINT PK_journal PRIMARY KEY CLUSTERED (ordering),
        CONSTRAINT UQ_journal UNIQUE (persistence_id, sequence_number),
        INDEX IX_journal_sequence_number (sequence_number),
        INDEX IX_journal_created (created)
    );

IF OBJECT_ID(N'snapshot', N'U') IS NULL
    CREATE TABLE snapshot
    (
        persistence_id  nvarchar(255)  NOT NULL,
        sequence_number bigint         NOT NULL,
        created         datetime2      NOT NULL,
        snapshot        varbinary(max) NULL,
        manifest        nvarchar(500)  NULL,
        serializer_id   int            NULL,

        CONSTRAINT PK_snapshot PRIMARY KEY CLUSTERED (persistence_id, sequence_number),
        INDEX IX_snapshot_sequence_number (sequence_number),
        INDEX IX_snapshot_created (created)
    );

COMMIT;
