using MySqlHa.Tests.Fixtures.Page;
using Xunit;

namespace MySqlHa.Tests.Units.Api.Page;

/// <summary>The tests that share one browser, and so run one after another.</summary>
[CollectionDefinition(Name)]
public sealed class ChromiumCollection : ICollectionFixture<Chromium>
{
    public const string Name = "browser";
}
