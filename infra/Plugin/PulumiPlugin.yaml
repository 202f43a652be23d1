runtime: dotnet
