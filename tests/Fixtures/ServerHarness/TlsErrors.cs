using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Fixtures.ServerHarness;

/// <summary>Classifies a driver's errors.</summary>
internal static class TlsErrors
{
    /// <summary>Checks only exception messages, not the method names in stack traces.</summary>
    internal static bool IsAboutCertificate(Exception? e) => e is not null
        && (e.Message.Contains("certificate", StringComparison.OrdinalIgnoreCase) || IsAboutCertificate(e.InnerException));
}
