using System.Runtime.CompilerServices;
using LinqToDB;
using LinqToDB.Data;
using LinqToDB.DataProvider.SQLite;
using LinqToDB.Internal.DataProvider.SQLite;
using LinqToDB.Internal.SqlProvider;
using LinqToDB.Internal.SqlQuery;
using LinqToDB.Mapping;

namespace AkkaRaft.Storage;

/// <summary>linq2db's SQLite provider, but with the SQL of a one-row INSERT cached (docs/performance.md).</summary>
internal static class SqliteInserts
{
    /// <summary>The provider's name. Without the prefix "SQLite", the plug-in creates no unique index.</summary>
    public static string ProviderName { get; } = Register();

    // With a newer linq2db our types may not load; its own provider works, only slower.
    static string Register()
    {
        try
        {
            return RegisterOurs();
        }
        catch (Exception other) when (other is TypeLoadException or MissingMemberException)
        {
            return LinqToDB.ProviderName.SQLiteMS;
        }
    }

    // Not inlined: a missing type throws when the method that names it is compiled.
    [MethodImpl(MethodImplOptions.NoInlining)]
    static string RegisterOurs()
    {
        const string name = "SQLite.AkkaRaft";
        DataConnection.AddDataProvider(name, new Provider());
        return name;
    }

    sealed class Provider : SQLiteDataProvider
    {
        readonly Optimizer _optimizer;

        public Provider()
            : base(LinqToDB.ProviderName.SQLiteMS, SQLiteProvider.Microsoft) =>
                _optimizer = new Optimizer(SqlProviderFlags);

        public override ISqlOptimizer GetSqlOptimizer(DataOptions dataOptions) => _optimizer;
    }

    sealed class Optimizer(SqlProviderFlags flags) : SQLiteSqlOptimizer(flags), ISqlOptimizer
    {
        bool ISqlOptimizer.IsParameterDependent(NullabilityContext nullability, MappingSchema mappingSchema,
            SqlStatement statement, DataOptions dataOptions) =>
            !IsRowOfParameters(statement) && IsParameterDependent(nullability, mappingSchema, statement, dataOptions);

        // Only real parameters: a value inside the text would go into all later rows.
        static bool IsRowOfParameters(SqlStatement statement) =>
            statement is SqlInsertStatement { SelectQuery.From.Tables.Count: 0, Output: null, With: null } insert
            && insert.Insert.Items.TrueForAll(column => column.Expression is SqlParameter { IsQueryParameter: true });
    }
}
